import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import { pause } from '../pause.js';
import { isOutage, isStoreFull, storeFullPauseMs } from '../requester.js';
import type { Requester } from '../requester.js';
import { isFromNode } from './acquire.js';
import type { ElectionOptions } from './acquire.js';
import { runWithLock } from './lock.js';
import type { HeldLock, LockWork } from './lock.js';

/** Pause after the loss of an election's lock, before this client asks again. */
const electionPauseMs = 100;

/** See `RaftdbClient.elect`. */
export async function elect(
  requester: Requester,
  name: string,
  options: ElectionOptions & { readonly signal: AbortSignal },
  work: LockWork<unknown>,
): Promise<void> {
  const { signal } = options;
  const isOver = (): boolean => signal.aborted;
  let isKnown = false;
  const lead = async (held: HeldLock): Promise<void> => {
    isKnown = true;
    try {
      await work(held);
    } finally {
      // Each library has its own error for work that was told to stop. The loss replaces all of them.
      held.throwIfLost();
    }
  };
  while (!isOver()) {
    let pauseMs = electionPauseMs;
    try {
      await runWithLock(requester, name, { ...options, isKnown }, lead);
    } catch (error) {
      if (isStoreFull(error)) {
        options.onWait?.(error as RaftdbError);
        pauseMs = storeFullPauseMs;
      } else if (!isOver() && !isTransient(error, isKnown)) {
        throw error;
      }
      isKnown = true;
    }
    await pause(pauseMs, signal).catch(() => undefined);
  }
}

/** @param isKnown - Whether a node has responded before. Until then, silence may mean a wrong address. */
function isTransient(error: unknown, isKnown: boolean): boolean {
  if (!isOutage(error)) {
    return hasCode(error, 'LOCK_LOST');
  }
  // A client that was closed stays closed.
  return isFromNode(error) || (isKnown && error.code !== 'SHUTTING_DOWN');
}
