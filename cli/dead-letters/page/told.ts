// What the page and its server say to each other. Types only: both sides are compiled with this file.

/** Everything the page shows by itself, told whole whenever something changes. */
export interface Told {
  readonly queue: {
    readonly name: string;
    readonly account: string | undefined;
    readonly region: string | undefined;
    readonly fifo: boolean;
    readonly readOnly: boolean;
    /** The claim table; without one nobody can tell whether work was done meanwhile. */
    readonly table: string | undefined;
  };
  readonly look: Look;
  readonly count: number;
  readonly groupCount: number;
  /** The largest ones. */
  readonly groups: readonly Group[];
  readonly histogram: Histogram;
  /** What was started last. */
  readonly work: Work | undefined;
}

export type Action = 'redrive' | 'drop' | 'correct';

/** How far an action is, and what came of it. */
export interface Work {
  readonly startedMillis: number;
  readonly action: Action;
  readonly status: 'running' | 'ended' | 'stopped' | 'failed';
  readonly total: number;
  /** Sent back to their queue. */
  readonly sent: number;
  /** Deleted: all of a drop, and what a redrive found done. */
  readonly deleted: number;
  readonly failures: readonly Reason[];
  readonly error?: string;
  /** Of those sent back: their work is done now. */
  readonly completed: number;
  /** Of those sent back: here again. */
  readonly cameBack: number;
  /** Of those sent back: their claims say that they are not done yet. */
  readonly open: number;
  /** Of those sent back: they name no claim, so nobody can tell here whether they are done. */
  readonly unknown: number;
}

/** Why something holds for some messages. */
export interface Reason {
  readonly why: string;
  readonly count: number;
}

/** How far the last look into the queue is. */
export interface Look {
  readonly status: 'looking' | 'done' | 'failed';
  /** What it finds is shown at once. Later looks replace the one before when they are done. */
  readonly isFirst: boolean;
  readonly found: number;
  /** How many messages SQS counts. */
  readonly total: number;
  /** How many could not be seen when the look was done. */
  readonly unseen: number;
  readonly atMillis: number;
  readonly error?: string;
}

/** Messages that are there for the same reason and the same kind of error, or that wait for the same step. */
export interface Group {
  readonly id: string;
  readonly reason: string;
  /** The error of one of them. */
  readonly error: string | undefined;
  readonly count: number;
  /** So many of them have work that was done after all. */
  readonly done: number;
  /** So many of them have a step that a person can answer for. */
  readonly waiting: number;
  readonly oldestMillis: number;
  readonly newestMillis: number;
  /** The reason in plain words. */
  readonly title: string;
  /** What it means and what to do. */
  readonly text: string;
}

/** When the messages came here. */
export interface Histogram {
  readonly oldestMillis: number;
  /** When the first bar begins. */
  readonly fromMillis: number;
  readonly widthMillis: number;
  readonly counts: readonly number[];
}

/** One line of a group's list. */
export interface Line {
  readonly id: string;
  /** Tells messages with the same error apart, unless it is only the message id. */
  readonly key: string | undefined;
  readonly arrivedMillis: number;
  readonly error: string | undefined;
  readonly attempts: number | undefined;
  readonly claim: string;
  /** Its key, or else its id. */
  readonly label: string;
  readonly scope: string | undefined;
  /** What an answer belongs to. Copies of one message have the same. */
  readonly parking: string;
  readonly questions: readonly StepQuestion[];
}

/** Everything about one message but its content. */
export interface Message {
  readonly id: string;
  readonly title: string;
  readonly reason: string;
  readonly error: string | undefined;
  readonly text: string;
  readonly timeline: readonly TimelineEntry[];
  readonly facts: Facts;
  /** The claim's row as it is now; undefined when there is none, or nobody can tell. */
  readonly claim: Facts | undefined;
  readonly claimWord: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly bytes: number;
}

export interface Content {
  readonly body: string;
  /** JSON text, by the name of the step. */
  readonly stepResults: Facts | undefined;
}

export type Facts = Readonly<Record<string, string | number | undefined>>;

/** One event on a message's way. */
export interface TimelineEntry {
  readonly atMillis: number | undefined;
  readonly text: string;
  readonly detail?: string | undefined;
  readonly isTrouble?: boolean;
}

/** Which messages are meant: some by id, or a group, or only one of a group to see whether it runs now. */
export interface Choice {
  readonly messages?: readonly string[];
  readonly group?: string;
  readonly one?: boolean;
  /** From the table of a step, by message id. */
  readonly answers?: Readonly<Record<string, readonly TypedAnswer[]>>;
}

/** What an action will do, before it does it. */
export interface Preview {
  /** Names exactly these messages when the action is started. */
  readonly id: string;
  readonly action: Action;
  readonly count: number;
  /** Which message it is, if it is a single one. */
  readonly subject: string | undefined;
  /** Where messages will be sent. */
  readonly targets: readonly Reason[];
  /** Their work is done: a redrive deletes them, a drop loses nothing. */
  readonly done: number;
  /** What cannot be redriven, and why. */
  readonly refused: readonly Reason[];
  readonly notes: readonly string[];
  /** To be answered first. Only a single message that was chosen without answers has them. */
  readonly questions: readonly StepQuestion[];
}

/** A step that a person can answer for. */
export interface StepQuestion {
  readonly name: string;
  /** It is known to be done, and only its result is missing. */
  readonly isDone: boolean;
  /** Without an answer, the handler asks the provider. */
  readonly isOptional: boolean;
}

export interface TypedAnswer {
  readonly name: string;
  readonly status: 'done' | 'again';
  /** As it was typed. Absent for a step that returns nothing. */
  readonly result?: string;
}

/** How a previewed action is started. */
export interface Start {
  readonly preview: string;
  /** The queue's name, typed, to drop. */
  readonly confirmation?: string;
  readonly ratePerSecond?: number;
  readonly newEffects?: boolean;
  readonly body?: string;
  readonly answers?: readonly TypedAnswer[];
}

type Nothing = Readonly<Record<string, never>>;

/** What the page may ask for: each a POST of JSON to its own name. */
export interface Requests {
  /** Looks into the queue again. */
  look(input: Nothing): Nothing;
  /** Of a group, the newest first. */
  lines(input: { readonly group: string; readonly count: number }): { readonly lines: readonly Line[] };
  message(input: { readonly id: string }): Promise<Message>;
  /** Only this request and the export return a body. */
  body(input: { readonly id: string }): Promise<Content>;
  /** How much it takes to look for stuck claims. */
  tableSize(input: Nothing): Promise<TableSize>;
  stuck(input: Nothing): Promise<{ readonly claims: readonly Stuck[]; readonly isAll: boolean }>;
}

/** The request `export` takes a {@link Choice}. It answers with the lines of the file, and then this as its last line. */
export interface Exported {
  readonly count: number;
  /** What the file lacks, in sentences. */
  readonly gaps: readonly string[];
}

/** What changes something. With `--read-only` each is refused. */
export interface Actions {
  preview(input: Choice & { readonly action: Action }): Promise<Preview>;
  start(input: Start): Nothing;
  stop(input: Nothing): Nothing;
  /** Releases exactly the claim that was shown. */
  release(input: Release): Promise<{ readonly text: string }>;
}

/** DynamoDB counts every few hours. */
export interface TableSize {
  readonly claims: number;
  readonly readUnits: number;
}

/** A claim that does not get on by itself, or not soon. */
export interface Stuck {
  readonly rowKey: string;
  readonly fence: number;
  readonly scope: string;
  readonly key: string;
  /** What is the matter, and what happens next. */
  readonly text: string;
  readonly sinceMillis: number | undefined;
  readonly error: string | undefined;
  /** Whether a FIFO group may wait behind it, which continues when the message is parked. */
  readonly isHeld: boolean;
  readonly questions: readonly StepQuestion[];
}

export interface Release {
  readonly rowKey: string;
  readonly fence: number;
  readonly next: 'run' | 'park';
  readonly answers?: readonly TypedAnswer[];
}
