// npm run payouts: the recipe "Pay a long list" at full size, with its real waits.
import { randomInt } from 'node:crypto';
import { Command } from 'commander';
import { numberOption } from '../../../cli/terminal/options.ts';
import { type PayoutPlan, payList } from './payouts.ts';

const plan = new Command('payouts')
  .option('--recipients <number>', 'the length of the list', numberOption, 10_000)
  .option('--kills <number>', 'workers to kill', numberOption, 30)
  .option('--workers <number>', 'worker processes', numberOption, 4)
  .option('--seed <number>', 'draws the calls that get 429', numberOption, randomInt(1_000_000))
  .parse()
  .opts<PayoutPlan>();

console.log(`Paying ${plan.recipients} recipients, seed ${plan.seed}. 10,000 take about ten minutes.`);
const result = await payList(plan);
console.table(result);

// Ten payouts for each worker, and room for a lookup.
const keptRate = result.mostCallsPerSecond <= plan.workers * 11;
const paidAll = result.paidOnce === plan.recipients && result.deadLetters === 0;
if (!keptRate || !paidAll || result.kills < plan.kills) process.exitCode = 1;
