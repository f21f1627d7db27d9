import { assert } from '../../../src/shared/lib/assert.js';
import type { RaftState } from '../../../src/raft/state/raft-state.js';

/** What must not go back from one input to the next. */
export interface Watermarks {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  readonly commitIndex: number;
  readonly lastApplied: number;
}

export function watermarks(state: RaftState): Watermarks {
  const { currentTerm, votedFor, commitIndex, lastApplied } = state;
  return { currentTerm, votedFor, commitIndex, lastApplied };
}

/** Compares two moments of one process. */
export function checkTransition(before: Watermarks, after: Watermarks): void {
  assert(after.currentTerm >= before.currentTerm, 'the term never goes back');
  assert(after.commitIndex >= before.commitIndex, 'the commit index never goes back');
  assert(after.lastApplied >= before.lastApplied, 'applied entries stay applied');
  const isSameTerm = after.currentTerm === before.currentTerm;
  assert(!isSameTerm || before.votedFor === null || before.votedFor === after.votedFor, 'one vote a term');
}
