import { styleText } from 'node:util';
import Table from 'cli-table3';
import { shownDivergences } from '../../cli/terminal/output.ts';
import type { Ledger } from './providers.ts';

/** What a run left in the database and at the providers, and what was done to it. */
export interface Shipped extends Ledger {
  readonly orderIds: readonly string[];
  readonly rows: readonly { readonly orderId: string; readonly orderNumber: number }[];
  readonly kills: number;
  readonly freezes: number;
  readonly deadLetters: number;
  readonly interruptedMails: readonly string[];
}

function byOrder<Item extends { readonly orderId: string }>(items: readonly Item[]) {
  const groups = Map.groupBy(items, ({ orderId }) => orderId);
  return (orderId: string) => groups.get(orderId) ?? [];
}

/** Each order needs one row, one booking, and a mail that names both. Only an interrupted step may repeat a mail. */
export function divergencesOf(shipped: Shipped): string[] {
  const rowsOf = byOrder(shipped.rows);
  const bookingsOf = byOrder(shipped.bookings);
  const mailsOf = byOrder(shipped.mails);
  return shipped.orderIds.flatMap((id) => {
    const [rows, bookings, mails] = [rowsOf(id), bookingsOf(id), mailsOf(id)];
    if (rows.length !== 1 || bookings.length !== 1) {
      return `${id}: rows ${rows.length}, bookings ${bookings.length}`;
    }
    const interruptions = shipped.interruptedMails.filter((other) => other === id).length;
    if (mails.length === 0 || mails.length > 1 + interruptions) {
      return `${id}: mails ${mails.length}, kills and freezes inside that step ${interruptions}`;
    }
    const areRight = mails.every(
      (mail) => mail.orderNumber === rows[0]?.orderNumber && mail.trackingId === bookings[0]?.trackingId,
    );
    return areRight ? [] : `${id}: a mail names another row or booking`;
  });
}

export function reportOf(shipped: Shipped): string {
  const { orderIds, rows, bookings, mails, lookups } = shipped;
  const divergences = divergencesOf(shipped);
  const table = new Table({ colAligns: ['left', 'right'], style: { head: [], border: [], compact: true } });
  table.push(
    ['orders', orderIds.length],
    ['workers killed', shipped.kills],
    ['workers frozen', shipped.freezes],
    ['mail calls that got 503', shipped.refusedMails],
    ['courier booked, then failed', shipped.failedAfterBooking],
    ['lookup found the booking', lookups.found],
    ['lookup lagged behind it', lookups.lagging],
    ['lookup had none to find', lookups.empty],
    ['left for a person', shipped.deadLetters],
    ['rows', rows.length],
    ['bookings', bookings.length],
    ['mails', mails.length],
    ['repeated mails', mails.length - new Set(mails.map(({ orderId }) => orderId)).size],
    ['divergences', divergences.length],
  );
  const conclusion =
    divergences.length === 0
      ? styleText(
          'green',
          'Each order has one row and one booking. A mail was repeated only after a kill or freeze inside its step.',
        )
      : styleText('red', `${divergences.length} of ${orderIds.length} orders went wrong.`);
  return ['', table.toString(), '', ...shownDivergences(divergences), conclusion].join('\n');
}
