// What versions from 0.2.0 on store for steps and outages.
import type { Attempt } from '../../lib/index.ts';
import { type CrashPoint, httpEvent } from '../../testing/index.ts';
import { arriving, type Case, type Delivery, type World } from './world.ts';

const keyed = { key: () => 'A-17' };

/** What a step does in place of its usual work. */
type Faults = Partial<Record<'charge' | 'courier' | 'mail', () => unknown>>;

function fail(): never {
  throw new Error('the provider is down');
}

function cutOff(): never {
  throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
}

function ship({ observed }: World, faults: Faults = {}) {
  const work = (name: keyof Faults, result: unknown) => () => {
    observed.push({ step: name });
    return faults[name] ? faults[name]() : result;
  };
  return async (attempt: Attempt): Promise<void> => {
    const charge = await attempt.step('charge', work('charge', { at: new Date(0), lines: [5, 'é', null] }));
    const booking = await attempt.step('courier', work('courier', 'T1'), { abandoned: 'park' });
    await attempt.step('mail', work('mail', undefined));
    observed.push({ charge, booking });
  };
}

/** The message is delivered again when every lease has expired. */
function steps(faults: Faults, crash?: CrashPoint, next: Delivery = {}): Case {
  return {
    write: (world) => world.deliver({ options: keyed, work: ship(world, faults), ...(crash && { crash }) }),
    async read(world) {
      world.clock.passSeconds(600);
      await world.deliver({ options: keyed, work: ship(world), receives: 2, ...next });
    },
  };
}

/** The dead letter comes back: with a person's answer, or else unchanged. */
function parkedSteps(faults: Faults, answer?: readonly string[]): Case {
  return {
    write: (world) => world.deliver({ options: { ...keyed, maxAttempts: 1 }, work: ship(world, faults) }),
    ...(answer && { redrive: ['--key', 'A-17', '--yes', ...answer] }),
    read: (world, [letter]) =>
      world.deliver({ ...arriving(letter, 'redriven'), options: keyed, work: ship(world) }),
  };
}

function requestSteps(faults: Faults): Case {
  async function send(world: World, own: Faults): Promise<void> {
    const receive = world.lib.receiveOnce({ ...world.shared, caller: 'public' }, async (_, attempt) => {
      await ship(world, own)(attempt);
      return { statusCode: 201 };
    });
    const answer = receive(httpEvent({ body: { cents: 5 }, headers: { 'idempotency-key': 'A-17' } }));
    world.observed.push(
      await answer.then(
        ({ statusCode }) => statusCode,
        ({ name }) => name,
      ),
    );
  }
  return { write: (world) => send(world, faults), read: (world) => send(world, {}) };
}

const waiting = { ...keyed, maxAttempts: 1, outage: { when: () => true, maxSeconds: 600 } };

/** The second delivery comes so many seconds into an outage. */
function outage(seconds: number, work: () => unknown): Case {
  return {
    write: ({ deliver }) => deliver({ options: waiting, work: fail }),
    read({ deliver, clock }) {
      const sentAt = new Date(clock());
      clock.passSeconds(seconds);
      return deliver({ options: waiting, work, sentAt, receives: 2 });
    },
  };
}

export const requestStepCases: Readonly<Record<string, Case>> = {
  'done steps of a request': requestSteps({ mail: fail }),
  'a started step of a request': requestSteps({ courier: cutOff }),
};

const tooLarge = () => 'x'.repeat(300_000);

export const stepCases: Readonly<Record<string, Case>> = {
  'steps of a completed row': steps({}),
  'done steps in a released row': steps({ mail: fail }),
  'done steps in a leased row': steps({}, 'work'),
  'done steps in a parked row': parkedSteps({ mail: fail }),
  'done steps of another payload': steps({ mail: fail }, undefined, {
    messageId: 'other',
    body: { cents: 7 },
  }),
  'a step whose start was withdrawn': steps({ courier: fail }),
  'a started step in a leased row': steps({}, 'step-work:courier'),
  'a started step in a parked row': parkedSteps({ courier: cutOff }),
  'a step whose result was not kept': parkedSteps({ charge: tooLarge }),

  'a step answered as done': parkedSteps({ courier: cutOff }, ['--step-done', 'courier="T9"']),
  'a step answered as not done': parkedSteps({ courier: cutOff }, ['--step-again', 'courier']),
  'an answer for a result that was not kept': parkedSteps({ charge: tooLarge }, ['--step-done', 'charge=5']),

  ...requestStepCases,

  'an outage that has ended': outage(60, () => 'done'),
  'an outage that goes on': outage(60, fail),
  'an outage that lasts too long': outage(601, fail),
  'a dead letter of an outage': {
    write: ({ deliver }) => deliver({ options: waiting, work: fail, receives: 15 }),
    read: ({ deliver }, [letter]) => deliver({ ...arriving(letter, 'redriven'), options: waiting }),
  },
};
