import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import type { BackgroundStatus, ErrorOptions, LoopOption } from '../lifetime/background-loop.js';
import type { Requester } from '../requests/requester.js';
import { isFromNode, isInterruption, isStoreFull } from '../requests/verdict.js';
import type { Candidate, HolderOptions } from './acquire.js';
import { runWithLock } from './lock.js';
import type { HeldLock, LockWork } from './lock.js';

export interface ElectionOptions extends HolderOptions, ErrorOptions, LoopOption {}

/** Settles when the candidacy ends. */
export interface Election extends Promise<void> {
  /** Optional only so that a mock can return a plain promise. */
  readonly status?: BackgroundStatus;
}

/** Pause after a term, before this client campaigns again, in milliseconds. */
const termPauseMs = 100;

/** See `RaftdbClient.elect`. */
export async function elect(requester: Requester, candidate: Candidate, work: LockWork<unknown>): Promise<void> {
  const { scope, loop } = candidate;
  let isKnown = false;
  const onWait = (reason: RaftdbError): void => {
    isKnown = true;
    candidate.onWait?.(reason);
  };
  const lead = async (held: HeldLock): Promise<void> => {
    isKnown = true;
    loop.succeed();
    try {
      await work(held);
    } finally {
      // Each library has its own error for work that was told to stop. The loss replaces all of them.
      held.throwIfLost();
    }
  };
  const campaign = async (): Promise<void> => {
    try {
      await runWithLock(requester, { ...candidate, onWait, isKnown }, lead);
      await scope.sleep(termPauseMs);
    } catch (error) {
      scope.throwIfAborted();
      if (isStoreFull(error)) {
        onWait(error as RaftdbError);
      }
      const isFinal = !continuesAfter(error, isKnown);
      isKnown = true;
      // After a loss the store may be healthy and without a leader.
      await loop.recover(error, scope, { isFinal, pauseMsMax: hasCode(error, 'LOCK_LOST') ? termPauseMs : Infinity });
    }
  };
  try {
    for (;;) {
      await campaign();
    }
  } catch (error) {
    if (!scope.isEnded) {
      throw error;
    }
  }
}

/** @param isKnown - Whether a node has responded before. Until then, silence may mean a wrong address. */
function continuesAfter(error: unknown, isKnown: boolean): boolean {
  return isInterruption(error) ? isKnown || isFromNode(error) : isStoreFull(error) || hasCode(error, 'LOCK_LOST');
}
