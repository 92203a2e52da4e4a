import { fraction } from '../../testing/draw.ts';

export interface Booking {
  readonly orderId: string;
  readonly trackingId: string;
}

/** What the courier has done. */
export interface CourierLedger {
  readonly bookings: Booking[];
  /** Calls that booked, and then got 500, 502 or a broken connection. */
  failedAfterBooking: number;
  /** `lagging` ones missed a booking that exists. */
  readonly lookups: Record<'found' | 'empty' | 'lagging', number>;
}

export type CourierAnswer = { readonly status: number; readonly body?: unknown } | 'hang-up';

const failures: readonly CourierAnswer[] = [{ status: 500 }, { status: 502 }, 'hang-up'];
const failedAfterShare = 0.1;
/** Half of these get a 502 too, which only the lookup can tell from one after a booking. */
const unbookedShare = 0.02;
const lagMillis = 3_000;

/** A courier that books and then fails a tenth of its calls, and lists a booking only three seconds later. */
export class Courier {
  readonly ledger: CourierLedger = {
    bookings: [],
    failedAfterBooking: 0,
    lookups: { found: 0, empty: 0, lagging: 0 },
  };
  readonly #seed: number;
  readonly #onBooked: (orderId: string) => void;
  readonly #listedAt = new Map<Booking, number>();
  #calls = 0;

  constructor(seed: number, onBooked: (orderId: string) => void) {
    this.#seed = seed;
    this.#onBooked = onBooked;
  }

  book(orderId: string): CourierAnswer {
    this.#calls += 1;
    const chance = fraction(this.#seed, 'courier', this.#calls);
    if (chance < unbookedShare / 2) return { status: 200, body: { refused: 'no-van' } };
    if (chance < unbookedShare) return { status: 502 };

    const booking = { orderId, trackingId: `T${this.ledger.bookings.length + 1}` };
    this.ledger.bookings.push(booking);
    this.#listedAt.set(booking, Date.now() + lagMillis);
    this.#onBooked(orderId);
    if (chance >= unbookedShare + failedAfterShare) return { status: 200, body: booking };
    this.ledger.failedAfterBooking += 1;
    return failures[this.ledger.failedAfterBooking % failures.length] as CourierAnswer;
  }

  find(orderId: string): CourierAnswer {
    const { bookings, lookups } = this.ledger;
    const booked = bookings.filter((booking) => booking.orderId === orderId);
    const listed = booked.filter((booking) => (this.#listedAt.get(booking) ?? 0) <= Date.now());
    if (listed.length > 0) lookups.found += 1;
    else lookups[booked.length > 0 ? 'lagging' : 'empty'] += 1;
    return { status: 200, body: listed };
  }
}
