/**
 * Options of `attempt.step`. `Result` is what the step's work returns. Options that do not go together throw a
 * `ConfigurationError` before the work.
 */
// biome-ignore lint/suspicious/noExplicitAny: options that are declared without a result have to fit every step
export interface StepOptions<Result = any> {
  /**
   * Starts the work again only on evidence that it was not done: no connection, a refusal such as HTTP 429, or `notDone`.
   * After any other error, or a crash, its end is unknown. Then `reconcile` is asked, or the message is parked with the
   * reason `step-unknown`. Put one call into the step, and turn its client's retries off. It costs a second write.
   *
   * @default false
   * @example
   * ```ts
   * await attempt.step('mail', () => mailer.send({ orderId: 'A-17' }), { atMostOnce: true });
   * ```
   */
  readonly atMostOnce?: boolean | undefined;
  /**
   * Returns `true` for an error of the work that proves that nothing was done, so that the step may run again. Any other
   * value, and a throw, leave the end unknown. Needs `atMostOnce`.
   *
   * @example
   * ```ts
   * await attempt.step('mail', () => mailer.send({ orderId: 'A-17' }), {
   *   atMostOnce: true,
   *   notDone: (error) => error instanceof Error && error.name === 'TemplateMissingError',
   * });
   * ```
   */
  readonly notDone?: ((error: unknown) => boolean) | undefined;
  /**
   * Asks the provider whether the work was done. A later attempt calls it after an unknown end. `{ done: true, result }`
   * records the result, and `{ done: false }` runs the work again. A throw or any other value fails the attempt, and the
   * end stays unknown. Needs `atMostOnce`.
   *
   * @default the message is parked, and a person answers
   * @example
   * ```ts
   * const booking = await attempt.step('courier', () => courier.book(order), {
   *   atMostOnce: true,
   *   reconcile: async () => {
   *     const found = await courier.find(order.orderId);
   *     return found ? { done: true, result: found } : { done: false };
   *   },
   * });
   * ```
   */
  readonly reconcile?: (() => Reconciled<Result> | PromiseLike<Reconciled<Result>>) | undefined;
  /**
   * How long the provider may take to finish the work and show it, in seconds from 0 to 43,200. `{ done: false }` counts
   * only this long after the unknown end. Until then the message waits, and uses no attempt. Needs `reconcile`.
   * @default 60
   */
  readonly reconcileAfterSeconds?: number | undefined;
  /**
   * What happens after a crash, an abort, a timeout or a broken connection. `'run'` runs the work again. `'park'` parks
   * the message with the reason `step-unknown`.
   * @deprecated Use `atMostOnce`. With `'park'`, other errors repeat the work, such as a 500 after it was done.
   * @default 'run'
   */
  readonly abandoned?: 'run' | 'park' | undefined;
}

/** What `reconcile` found out. Only work that returns nothing may leave `result` out. */
export type Reconciled<Result> =
  | { readonly done: false }
  | { readonly done: true; readonly result: Result }
  | (unknown extends Result ? never : undefined extends Result ? { readonly done: boolean } : never);

/** What JSON leaves out of an object, and turns into `null` in an array. */
type Omitted = undefined | symbol | ((...args: never[]) => unknown);

type JsonValue =
  | string
  | number
  | boolean
  | null
  | readonly JsonValue[]
  | { readonly [name: string]: JsonValue | undefined };

/**
 * A value after `JSON.stringify` and `JSON.parse`: a `Date` is a string, methods are gone, a `Map` is empty.
 * `undefined` stays. A `bigint` cannot be stored, so it is `never`.
 */
export type Jsonified<Value> = unknown extends Value
  ? Value
  : // biome-ignore lint/suspicious/noConfusingVoidType: work that returns nothing has the type void
    Value extends Omitted | void
    ? undefined
    : Value extends JsonValue
      ? Value
      : Value extends { toJSON(): infer Json }
        ? Jsonified<Json>
        : Value extends object
          ? JsonifiedObject<Value>
          : never;

type JsonifiedObject<Value> = Value extends ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>
  ? Record<string, never>
  : Value extends readonly unknown[]
    ? { [Place in keyof Value]: JsonifiedItem<Value[Place]> }
    : { [Name in keyof Value as KeptName<Name, Value[Name]>]: Jsonified<Required<Value>[Name]> };

type JsonifiedItem<Item> = Item extends Omitted ? null : Jsonified<Item>;

type KeptName<Name, Member> = unknown extends Member
  ? Name
  : [Member] extends [Omitted]
    ? never
    : Exclude<Name, symbol>;
