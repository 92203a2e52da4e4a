// A program for 0.2.0 that covers every value of our unions. It must keep compiling as it is.
import type { ClaimStore, OnceEvent, Outcome } from '../../../lib/index.ts';

export function kindOf({ type }: OnceEvent): string {
  switch (type) {
    case 'claimed':
    case 'taken-over':
    case 'in-flight':
    case 'duplicate':
    case 'key-reused':
    case 'completed':
    case 'rejected':
    case 'failed':
    case 'deferred':
    case 'outage':
    case 'parked':
    case 'park-failed':
    case 'fenced-out':
    case 'outcome-unrecorded':
    case 'store-unavailable':
    case 'unstarted':
    case 'follow-up-sent':
      return 'outcome';
    case 'claiming':
    case 'starting':
    case 'settling':
    case 'parking':
    case 'sending':
    case 'answering':
      return 'phase';
    case 'step-started':
    case 'step-done':
    case 'step-failed':
    case 'step-skipped':
      return 'step';
    default:
      return type satisfies never;
  }
}

export const isDone: Record<Outcome['status'], boolean> = { completed: true, rejected: true, parked: false };

type Row = Parameters<ClaimStore['acquire']>[0];

export const isFinal: Record<Row['status'], boolean> = { ...isDone, leased: false, released: false };
