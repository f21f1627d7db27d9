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
  /** Whether it is stuck in a statement. It does not notice then that its process has ended. */
  readonly isWaiting: boolean | null;
}

/** `pg_locks` shows the two halves of a 64-bit key in `classid` and `objid`. */
const holderQuery =
  'SELECT pid, application_name AS name, host(client_addr) AS address, backend_start AS since, ' +
  `application_name = current_setting('application_name') AS "isOwn", ` +
  `(wait_event = 'SyncRep' OR wait_event_type = 'Lock') AND query_start < now() - interval '${lockPatienceMs} ms' AS "isWaiting" ` +
  "FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND granted AND objsubid = 1 " +
  'AND datname = current_database() AND ((classid::bigint << 32) | objid::bigint) = $1::bigint';

/**
 * Takes the lock on `what` of a schema, which the session holds until it ends.
 *
 * @throws StorageError LOCKED, which names the holder; DISCONNECTED if that may be a session which cannot end yet.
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
      throw refusal(schema, holder);
    }
    await sleep(lockRetryMs);
  }
}

function refusal(schema: string, holder: Holder | undefined): StorageError {
  if (holder?.isOwn === true) {
    return new StorageError('DISCONNECTED', `the Postgres backend ${holder.pid} of an earlier session does not end`);
  }
  if (holder?.isWaiting === true) {
    return new StorageError(
      'DISCONNECTED',
      `the Postgres backend ${holder.pid} holds the schema ${schema} while it waits for the synchronous standby or a locked table`,
    );
  }
  return new StorageError(
    'LOCKED',
    `another process uses the schema ${schema}; stop it, or give this node a schema of its own` +
      `${holder === undefined ? '' : describeHolder(holder)}. If its machine is gone, Postgres releases the lock after about a minute`,
  );
}

function describeHolder({ pid, name, address, since }: Holder): string {
  const origin = address === null ? '' : ` from ${address}`;
  const start = since === null ? '' : ` since ${since.toISOString()}`;
  return ` (held by backend ${pid} "${name ?? ''}"${origin}${start})`;
}
