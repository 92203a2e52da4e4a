// npm run orders: handlers/ship-order.ts on real PostgreSQL under kills and freezes, then the same without steps and inbox.
import { randomInt } from 'node:crypto';
import { Command } from 'commander';
import { numberOption } from '../../../cli/terminal/options.ts';
import { divergencesOf, reportOf } from '../../../demo/orders/report.ts';
import { type OrdersOptions, shipOrders } from '../../../demo/orders/run.ts';
import { expectWithin } from '../../../lib/core/checks.ts';
import { startPostgres } from '../../support/sql/servers.ts';

const options = new Command('orders')
  .option('--messages <number>', 'orders to ship', numberOption, 5_000)
  .option('--kills <number>', 'workers to kill', numberOption, 100)
  .option('--freezes <number>', 'workers to freeze for longer than their lease', numberOption, 12)
  .option('--workers <number>', 'worker processes, up to 8', numberOption, 4)
  .option('--seed <number>', 'draws the faults', numberOption, randomInt(1_000_000))
  .parse()
  .opts<Omit<OrdersOptions, 'withoutSteps' | 'startDatabase'>>();
// Each has 10 of PostgreSQL's 100 connections.
expectWithin('workers', options.workers, 1, 8);

for (const withoutSteps of [false, true]) {
  console.log(`\n${withoutSteps ? 'Without' : 'With'} steps and inbox, seed ${options.seed}\n`);
  const shipped = await shipOrders({ ...options, withoutSteps, startDatabase: startPostgres });
  console.log(reportOf(shipped));
  const hasDiverged = divergencesOf(shipped).length > 0 || shipped.deadLetters > 0;
  const hadAllFaults = shipped.kills === options.kills && shipped.freezes === options.freezes;
  if (!hadAllFaults) console.error('The orders ran out before all faults were made; give more --messages.');
  if (hasDiverged !== withoutSteps || !hadAllFaults) process.exitCode = 1;
}
