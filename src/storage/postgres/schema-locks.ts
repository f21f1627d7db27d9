import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { StorageError } from '../errors/storage.errors.js';
import type { PostgresSession } from './postgres-session.js';

/** The session of a process that has just ended may hold a lock for this long; milliseconds. */
const lockPatienceMs = 1000;
const lockRetryMs = 50;

/** The session that holds an advisory lock. The server hides the address and start of another role's session. */
interface Holder {
  readonly pid: number;
  readonly name: string | null;
  readonly address: string | null;
  readonly since: Date | null;
  /** Whether it is an earlier session of this process. */
  readonly isOwn: boolean;
}

/** `pg_locks` shows the two halves of a 64-bit key in `classid` and `objid`. */
const holderQuery =
  'SELECT pid, application_name AS name, host(client_addr) AS address, backend_start AS since, ' +
  `application_name = current_setting('application_name') AS "isOwn" ` +
  "FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND granted AND objsubid = 1 " +
  'AND datname = current_database() AND ((classid::bigint << 32) | objid::bigint) = $1::bigint';

/**
 * Takes the lock on `what` of a schema, which the session holds until it ends.
 *
 * @throws StorageError LOCKED, which names the holder; DISCONNECTED if that is a session of this process which hangs.
 */
export async function takeLock(session: PostgresSession, schema: string, what: 'log' | 'snapshots'): Promise<void> {
  const deadline = performance.now() + lockPatienceMs;
  const key = createHash('sha256').update(`raftdb ${what} ${schema}`).digest().readBigInt64BE().toString();
  for (;;) {
    const isLast = performance.now() > deadline;
    // The holder may end at any moment, so it is looked up before the attempt whose failure it explains.
    const [holder] = isLast ? await session.query<Holder>(holderQuery, [key]) : [];
    const [lock] = await session.query<{ readonly taken: boolean }>(
      'SELECT pg_try_advisory_lock($1::bigint) AS taken',
      [key],
    );
    if (lock?.taken === true) {
      return;
    }
    if (isLast) {
      if (holder?.isOwn === true) {
        throw new StorageError('DISCONNECTED', `the Postgres backend ${holder.pid} of an earlier session does not end`);
      }
      throw new StorageError(
        'LOCKED',
        `another process uses the schema ${schema}; stop it, or give this node a schema of its own` +
          `${holder === undefined ? '' : describeHolder(holder)}. If its machine is gone, Postgres releases the lock after about a minute`,
      );
    }
    await sleep(lockRetryMs);
  }
}

function describeHolder({ pid, name, address, since }: Holder): string {
  const origin = address === null ? '' : ` from ${address}`;
  const start = since === null ? '' : ` since ${since.toISOString()}`;
  return ` (held by backend ${pid} "${name ?? ''}"${origin}${start})`;
}
