import { waiterFreshMs } from './wait-queue.js';
import type { Attempt, Waiter } from './wait-queue.js';

/** Most earlier attempts of one waiter. One that is dropped but still waits registers again at its next renewal. */
const earlierAttemptsMax = 8;

/** The attempts of a waiter that may still wait once `attemptId` has become its latest one. */
export function attemptsBefore(attemptId: number, waiter: Waiter, nowMs: number): readonly Attempt[] {
  if (waiter.phase === 'left') {
    return [];
  }
  const attempts = [...waiter.earlier, { attemptId: waiter.attemptId, renewedMs: waiter.renewedMs }];
  return freshExcept(attemptId, attempts, nowMs).slice(-earlierAttemptsMax);
}

/** The waiter after one of its attempts has ended; null if no attempt remains. */
export function withoutAttempt(attemptId: number, waiter: Waiter, nowMs: number): Waiter | null {
  const earlier = freshExcept(attemptId, waiter.earlier, nowMs);
  const latest = waiter.attemptId === attemptId ? earlier.pop() : waiter;
  return latest === undefined ? null : { ...waiter, attemptId: latest.attemptId, renewedMs: latest.renewedMs, earlier };
}

function freshExcept(attemptId: number, attempts: readonly Attempt[], nowMs: number): Attempt[] {
  return attempts.filter((attempt) => attempt.attemptId !== attemptId && attempt.renewedMs + waiterFreshMs >= nowMs);
}
