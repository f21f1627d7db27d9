import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { leaseLevel, lockAttemptsLevel, authLevel } from '../commands/levels.js';
import { requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import { waiterPhases } from './wait-queue.js';
import type { Waiter } from './wait-queue.js';

/*
 * A waiter in a snapshot: name text, lease u53, ttlMs u53, value text, time of the renewal u53, entry index u53, attempt u53, phase u8,
 * idempotency key text. From level 4 on the name of its token follows as a text. From level 5 on follow the number of earlier attempts
 * u8, and for each its id u53 and the time of its renewal u53.
 */

/** None below {@link leaseLevel}. */
export function waiterRecords(waiters: readonly Waiter[], level: number): SnapshotRecords<Waiter> {
  return {
    items: level >= leaseLevel ? waiters : [],
    write: (page, waiter) => {
      writeWaiter(page, waiter, level);
    },
  };
}

/** @throws MalformedBytesError. */
export function readWaiter(page: ByteReader, level: number): Waiter {
  requireIntact(level >= leaseLevel, 'a lock request is out of place');
  const [name, lease, ttlMs] = [page.text(), page.u53(), page.u53()];
  // The page is a view that the next one overwrites.
  const value = page.block().slice();
  const [renewedMs, entryIndex, attemptId] = [page.u53(), page.u53(), page.u53()];
  const phase = waiterPhases[page.u8()];
  requireIntact(phase !== undefined, 'a lock request has no known phase');
  const [requestKey, owner] = [page.text(), level >= authLevel ? page.text() : ''];
  const length = level >= lockAttemptsLevel ? page.u8() : 0;
  const earlier = Array.from({ length }, () => ({ attemptId: page.u53(), renewedMs: page.u53() }));
  return { name, lease, ttlMs, value, attemptId, renewedMs, owner, entryIndex, earlier, phase, requestKey };
}

function writeWaiter(page: ByteWriter, waiter: Waiter, level: number): void {
  page.text(waiter.name).u53(waiter.lease).u53(waiter.ttlMs).block(waiter.value).u53(waiter.renewedMs);
  page.u53(waiter.entryIndex).u53(waiter.attemptId).u8(waiterPhases.indexOf(waiter.phase)).text(waiter.requestKey);
  if (level >= authLevel) {
    page.text(waiter.owner);
  }
  if (level >= lockAttemptsLevel) {
    page.u8(waiter.earlier.length);
    waiter.earlier.forEach(({ attemptId, renewedMs }) => page.u53(attemptId).u53(renewedMs));
  }
}
