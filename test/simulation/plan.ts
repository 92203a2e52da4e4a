import fc from 'fast-check';

/** How often a thing goes wrong, in percent of the occasions. */
export interface Rates {
  /** A request to the table or to SQS never arrives. */
  readonly lostRequest: number;
  /** It arrives and is carried out, and the answer never comes. */
  readonly lostReply: number;
  /** The client sends it again by itself after a lost answer, and hands out the second answer. */
  readonly retriedByClient: number;
  /** The network delivers it a second time, later. */
  readonly lateCopy: number;
  readonly throttled: number;
  readonly conflict: number;
  /** It takes seconds instead of milliseconds. */
  readonly slow: number;
  /** A process ends at once, between two of its steps. */
  readonly crash: number;
  /** A process stands still for a while, between two of its steps. */
  readonly freeze: number;
  /** A queue hands a message out a second time while it is in flight. */
  readonly deliveredTwice: number;
  /** An acknowledged message comes back. */
  readonly deleteLost: number;
  /** A batch is received and never reaches a process. */
  readonly invokeLost: number;
}

/** What handlers do besides succeeding, in percent of the runs. */
export interface Habits {
  readonly throws: number;
  readonly retriesLater: number;
  readonly crashes: number;
  readonly ignoresSignal: number;
  readonly slow: number;
  readonly conditionFails: number;
  /** A body takes as long to read as a handler takes at times. */
  readonly readsSlowly: number;
}

/** How messages can be by nature, in percent of the works. */
export interface Natures {
  readonly poison: number;
  readonly killer: number;
  readonly failing: number;
  readonly unparseable: number;
  /** Messages whose reading ends the process, or never ends. */
  readonly unreadable: number;
  /** Messages with attributes that a stranger made up, ours among them. */
  readonly forged: number;
}

/** What the construct gives a queue as `maxReceiveCount`: more than any message needs that we park ourselves. */
export const usualReceives = 50;

/** Everything a world is drawn from. The same plan gives the same history. */
export interface Plan {
  readonly seed: number;
  /** How user code is called. */
  readonly form: 'each message' | 'whole event';
  readonly claim: 'first' | 'with-commit';
  /** What a handler of whole events answers with; without results it throws when a message failed. */
  readonly answers: 'results' | 'failures' | 'nothing' | 'an empty list';
  /** What it does to the event's records first. */
  readonly arranges: 'nothing' | 'reverses' | 'sorts' | 'filters';
  /** Handlers come to an end in the same moments, so that their outcomes share calls. */
  readonly inStep: boolean;
  readonly fifo: boolean;
  readonly keys: 'message-id' | 'business';
  readonly messages: number;
  /** Distinct pieces of work among business keys. */
  readonly works: number;
  /** Messages whose key was used before with another payload, in percent. */
  readonly otherPayloads: number;
  readonly groups: number;
  /** Messages come all through the safety phase, not only at first: keys are used again when their rows are old. */
  readonly sendsLate: boolean;
  readonly workers: number;
  readonly batchSize: number;
  /** Invocations of two slots share a process. */
  readonly sharedProcess: boolean;
  /** Claims and outcomes that are ready together share a call. */
  readonly batching: boolean;
  readonly lease: 'deadline' | 'short' | 'no deadline';
  readonly maxAttempts: number;
  readonly maxReceiveCount: number;
  readonly abandoned: 'run' | 'park';
  readonly fifoPoison: 'continue' | 'hold';
  readonly partialResponses: boolean;
  readonly timeoutSeconds: number;
  readonly visibilityFactor: number;
  /** Clocks differ from the true time by at most this. */
  readonly skewMillis: number;
  /** Processes stand still for minutes, not mostly for less than a second. */
  readonly longFreezes: boolean;
  /** A frozen process's monotonic clock and timers stand still with it. */
  readonly freezeStopsTimers: boolean;
  /** A process is frozen between invocations, as Lambda does. */
  readonly idleFreeze: boolean;
  readonly transactions: boolean;
  /** Messages are events of one payment, in any order. */
  readonly transitions: boolean;
  /** Rows are kept for minutes only, and swept away after that. */
  readonly shortRetention: boolean;
  readonly followUps: number;
  /** People bring messages back while things still go wrong. */
  readonly earlyRedrives: boolean;
  /** They let go of claims too, and ask for new effects. */
  readonly boldPeople: boolean;
  /** Nothing goes wrong after so many faults. */
  readonly faults: number;
  /** Nothing goes wrong later than this. */
  readonly safetySeconds: number;
  readonly rates: Rates;
  readonly habits: Habits;
  readonly natures: Natures;
  /** Whether handlers have steps, and one among them that must not repeat. */
  readonly steps: 'none' | 'repeatable' | 'with a booking';
  /** Handlers take about this share of the timeout. At 0 their times differ widely, and are mostly short. */
  readonly handlerPercent: number;
  /** The provider is down for this share of `safetySeconds`. At 0 the consumer has no `outage`. */
  readonly outagePercent: number;
  readonly outageMaxSeconds: number;
  /** No worker dies, no call to AWS fails, and handlers take equal time. Messages may still be poison. */
  readonly calm: boolean;
  /** Events have null for the members that they lack. */
  readonly nulls: boolean;
  /** The options of the step that must not repeat. */
  readonly booking: 'abandoned' | 'at most once' | 'reconciled';
  readonly reconcileAfterSeconds: number;
  /** Handlers catch the error of a step that was refused or whose end is unknown, go on, and return. */
  readonly catchesSteps: boolean;
}

/** Mostly off, so that most worlds have few kinds of trouble and shrink to fewer. */
const percent = (most: number) =>
  fc.oneof(
    { arbitrary: fc.constant(0), weight: 3 },
    { arbitrary: fc.integer({ min: 0, max: most }), weight: 2 },
  );

/** Off in most worlds. */
const rarely = (most: number) =>
  fc.oneof(
    { arbitrary: fc.constant(0), weight: 4 },
    { arbitrary: fc.integer({ min: 1, max: most }), weight: 1 },
  );

/** Mostly few, so that most worlds are small, and at times many. */
const mostlyFew = (least: number, few: number, many: number) =>
  fc.oneof(
    { arbitrary: fc.integer({ min: least, max: few }), weight: 5 },
    { arbitrary: fc.integer({ min: few, max: many }), weight: 1 },
  );

const rates: fc.Arbitrary<Rates> = fc.record({
  lostRequest: percent(15),
  lostReply: percent(25),
  retriedByClient: percent(20),
  lateCopy: percent(20),
  throttled: percent(15),
  conflict: percent(20),
  slow: percent(15),
  crash: percent(4),
  freeze: percent(10),
  deliveredTwice: percent(60),
  deleteLost: percent(30),
  invokeLost: percent(15),
});

const habits: fc.Arbitrary<Habits> = fc.record({
  throws: percent(50),
  retriesLater: percent(25),
  crashes: percent(30),
  ignoresSignal: percent(25),
  slow: percent(40),
  conditionFails: percent(20),
  readsSlowly: percent(10),
});

const natures: fc.Arbitrary<Natures> = fc.record({
  poison: percent(25),
  killer: percent(25),
  failing: percent(25),
  unparseable: percent(20),
  unreadable: rarely(25),
  forged: rarely(60),
});

const anyPlans: fc.Arbitrary<Plan> = fc.record({
  seed: fc.noShrink(fc.integer({ min: 0, max: 0x7fffffff })),
  form: fc.constantFrom('each message', 'each message', 'each message', 'whole event'),
  claim: fc.constantFrom('first', 'first', 'with-commit'),
  answers: fc.constantFrom('results', 'failures', 'nothing', 'an empty list'),
  arranges: fc.constantFrom('nothing', 'reverses', 'sorts', 'filters'),
  inStep: fc.constantFrom(false, false, true),
  fifo: fc.boolean(),
  keys: fc.constantFrom('message-id', 'business'),
  messages: mostlyFew(1, 5, 10),
  works: fc.integer({ min: 1, max: 4 }),
  otherPayloads: percent(30),
  groups: fc.integer({ min: 1, max: 2 }),
  sendsLate: fc.constantFrom(false, false, true),
  workers: fc.integer({ min: 1, max: 3 }),
  batchSize: mostlyFew(1, 4, 10),
  sharedProcess: fc.boolean(),
  batching: fc.boolean(),
  lease: fc.constantFrom('deadline', 'deadline', 'short', 'no deadline'),
  maxAttempts: fc.integer({ min: 1, max: 4 }),
  maxReceiveCount: fc.oneof(
    { arbitrary: fc.integer({ min: 3, max: 9 }), weight: 3 },
    { arbitrary: fc.constant(usualReceives), weight: 1 },
  ),
  abandoned: fc.constantFrom('run', 'run', 'park'),
  fifoPoison: fc.constantFrom('continue', 'continue', 'hold'),
  partialResponses: fc.constantFrom(true, true, true, false),
  timeoutSeconds: fc.integer({ min: 4, max: 30 }),
  visibilityFactor: fc.integer({ min: 1, max: 6 }),
  skewMillis: fc.integer({ min: 0, max: 490 }),
  longFreezes: fc.constantFrom(false, false, false, true),
  freezeStopsTimers: fc.boolean(),
  idleFreeze: fc.boolean(),
  transactions: fc.boolean(),
  transitions: fc.constantFrom(false, false, false, false, true),
  shortRetention: fc.constantFrom(false, false, false, false, true),
  followUps: fc.integer({ min: 0, max: 2 }),
  earlyRedrives: fc.boolean(),
  boldPeople: fc.constantFrom(false, false, true),
  faults: mostlyFew(0, 60, 400),
  safetySeconds: fc.integer({ min: 60, max: 1_200 }),
  rates,
  habits,
  natures,
  steps: fc.constantFrom('none', 'none', 'repeatable', 'with a booking'),
  handlerPercent: percent(70),
  outagePercent: percent(100),
  outageMaxSeconds: fc.constantFrom(43_200, 43_200, 120),
  calm: fc.constantFrom(false, false, false, false, true),
  nulls: fc.boolean(),
  booking: fc.constantFrom('abandoned', 'at most once', 'reconciled', 'reconciled'),
  reconcileAfterSeconds: fc.constantFrom(60, 5, 300),
  catchesSteps: fc.boolean(),
});

/** Answers that tell of each message. A handler that gives another one throws when a message failed. */
export const listing: readonly Plan['answers'][] = ['results', 'failures'];

/** What lets outcomes share a call: several of them in a moment, and none with writes beside it. */
const together = ({ messages, batchSize }: Plan) => ({
  batching: true,
  transactions: false,
  transitions: false,
  messages: Math.max(messages, 4),
  batchSize: Math.max(batchSize, 4),
});

/** Plans that make sense. The first value of each field is what it shrinks to. */
export const plans: fc.Arbitrary<Plan> = anyPlans.map(sensible);

/** The nearest plan that could be deployed and whose world comes to an end. */
export function sensible(given: Plan): Plan {
  const claim = given.form === 'whole event' ? 'first' : given.claim;
  const isInOneHand = given.form === 'whole event' && given.fifo;
  // Handlers that wait for a common moment do not take equal time.
  const calm = given.calm && !given.inStep;
  const plan: Plan = {
    ...given,
    ...(calm && { faults: 0, natures: { ...given.natures, killer: 0, unreadable: 0 } }),
    // A handler that takes a FIFO group one by one has to fit all of it into one timeout.
    handlerPercent: isInOneHand || given.inStep ? 0 : Math.max(given.handlerPercent, calm ? 25 : 0),
    claim,
    steps: claim === 'with-commit' || given.inStep ? 'none' : given.steps,
    // A group's first message gets such a handler to itself for its last attempt, and those behind it pay a receive. An
    // event that waits for one of them may never see it.
    transitions: given.transitions && !isInOneHand,
    abandoned: claim === 'with-commit' ? 'run' : given.abandoned,
    // A handler that takes a FIFO group one by one would need a second or two for each.
    ...(given.inStep && !isInOneHand ? together(given) : { inStep: false }),
    calm,
  };
  // An event that waits for one behind it in its group would wait for a person for ever.
  const shortRetention = plan.shortRetention && !plan.transitions;
  // And no group is held for longer than a row.
  const fifoPoison = plan.transitions || shortRetention ? 'continue' : plan.fifoPoison;
  // Where invocations fail as a whole, and where a held group waits for a person, each receive only repeats the last.
  const failsWhole =
    !plan.partialResponses || (plan.form === 'whole event' && !listing.includes(plan.answers));
  const mostReceives = failsWhole || fifoPoison === 'hold' ? 9 : usualReceives;
  return {
    ...plan,
    shortRetention,
    fifoPoison,
    maxReceiveCount: Math.min(plan.maxReceiveCount, mostReceives),
  };
}
