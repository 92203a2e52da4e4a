import type { Ambient } from '../core/clock.ts';

export type Mode = 'beside' | 'alone';

/** Leaves a place at the gate. A second call does nothing. */
export type Leave = () => void;

/** What the gate needs to know of an invocation. */
export interface GateInvocation {
  readonly outOfTime: Promise<void>;
  readonly settings: { readonly store: { readonly ambient: Ambient } };
}

/** How long a place may keep others waiting. Without a deadline, a handler that hangs would block the gate for ever. */
export const longestPlaceMillis = 5 * 60_000;

/** The right to run user code, from entering the gate until leaving it. */
export interface Place {
  readonly ambient: Ambient;
  readonly leave: Leave;
  /** Cancels the timer of {@link limitPlace}. */
  cancelLimit?: () => void;
}

/** Leaves the place automatically after {@link longestPlaceMillis}. */
export function limitPlace(place: Place): void {
  place.cancelLimit ??= place.ambient.after(longestPlaceMillis, place.leave);
}
