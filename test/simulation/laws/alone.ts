import { longestPlaceMillis } from '../../../lib/invocation/place.ts';
import type { Delivery, Run } from '../facts.ts';
import type { LawIn } from './law.ts';

type UserCode = Pick<Run, 'claim' | 'delivery'>;

/**
 * L9: an attempt after one whose end is unknown runs alone in its process, so that a crash is charged to the
 * message that caused it. A handler that was left behind, deaf to its signal, is nobody's neighbour any more, and one
 * that has run for longer than a place at the gate counts does not keep the others waiting. The same holds for bodies
 * that are being read.
 */
export const suspectsRunAlone: LawIn = ({ plan, facts, agenda }, accuse) => {
  /** When a delivery took its place: it asks for its claim in the same moment. */
  const placeTakenAtMillis = new WeakMap<Delivery, number>();
  const startedAtMillis = new WeakMap<UserCode, number>();
  const isSuspect = ({ claim }: UserCode) => claim?.isSuspect === true;
  /** L23: not where that would cost a message of its event the last delivery. */
  const mustBeAlone = (one: UserCode) => isSuspect(one) && one.delivery.mostReceives < plan.maxReceiveCount;
  /** A process that stood still for as long as a place counts starts late what had its place before. */
  const mayHaveNoPlace = ({ process, givenAtMillis }: Delivery) =>
    process.thawedAtMillis > givenAtMillis && agenda.nowMillis - givenAtMillis >= longestPlaceMillis;
  const notBeside = (one: UserCode) => {
    const { process, messageId } = one.delivery;
    const nowMillis = process.ambient.monotonicMillis();
    startedAtMillis.set(one, placeTakenAtMillis.get(one.delivery) ?? nowMillis);
    const isBeside = (other: UserCode) =>
      other.delivery.process === process &&
      other.delivery !== one.delivery &&
      !other.delivery.isLeftBehind &&
      !mayHaveNoPlace(one.delivery) &&
      !mayHaveNoPlace(other.delivery) &&
      nowMillis - (startedAtMillis.get(other) ?? nowMillis) < longestPlaceMillis;
    for (const { runs } of facts.works.values()) {
      for (const run of runs) {
        if (run.end === 'running' && isBeside(run) && (mustBeAlone(one) || mustBeAlone(run)))
          accuse('L9', `${messageId} starts beside ${run.id}`);
      }
    }
    for (const reading of facts.readings) {
      if (isBeside(reading) && !reading.isLeftBehind && (mustBeAlone(one) || mustBeAlone(reading)))
        accuse('L9', `${messageId} starts beside ${reading.delivery.messageId}, which is being read`);
    }
  };
  return {
    told(delivery, { type }) {
      if (type === 'claiming') placeTakenAtMillis.set(delivery, delivery.process.ambient.monotonicMillis());
    },
    runStarted(run) {
      const isUnwanted =
        plan.claim === 'first' && plan.abandoned === 'park' && run.claim?.isBroughtBack === false;
      if (isUnwanted && isSuspect(run)) accuse('L9', `${run.id} starts where abandoned work is to be parked`);
      notBeside(run);
    },
    readingStarted: notBeside,
  };
};
