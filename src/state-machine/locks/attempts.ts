import { placeFreshMs } from './wait-queue.js';
import type { EarlierAttempt, Place } from './wait-queue.js';

/** Most earlier attempts of one place. One that is dropped but still waits registers again at its next renewal. */
const earlierAttemptsMax = 8;

/** The attempts that may still wait at a place once `asker` has become its latest one. */
export function attemptsBefore(asker: number, place: Place, nowMs: number): readonly EarlierAttempt[] {
  if (place.phase === 'left') {
    return [];
  }
  const attempts = [...place.earlier, { asker: place.asker, renewedMs: place.renewedMs }];
  return freshExcept(asker, attempts, nowMs).slice(-earlierAttemptsMax);
}

/** The place after one of its attempts has ended; null if no attempt remains. */
export function withoutAttempt(asker: number, place: Place, nowMs: number): Place | null {
  const earlier = freshExcept(asker, place.earlier, nowMs);
  const latest = place.asker === asker ? earlier.pop() : place;
  return latest === undefined ? null : { ...place, asker: latest.asker, renewedMs: latest.renewedMs, earlier };
}

function freshExcept(asker: number, attempts: readonly EarlierAttempt[], nowMs: number): EarlierAttempt[] {
  return attempts.filter((attempt) => attempt.asker !== asker && attempt.renewedMs + placeFreshMs >= nowMs);
}
