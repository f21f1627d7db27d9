import type { PostgresSession } from './postgres-session.js';

/**
 * The part of a statement's time that it may wait for a lock. The server gives up first, so that the error names the cause,
 * and no abandoned statement keeps the locks of the schema.
 */
const lockWaitPart = 0.9;

/** Keeps the sessions of an idle node open, whatever applies to others. Servers before version 14 end no idle ones. */
const stayConnected = "SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'";

/** Keeps the values of a failed statement out of the server's log. Servers before version 13 never log them. */
const hideParameters =
  "SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'log_parameter_max_length_on_error'";

/**
 * Compressing batches and snapshots with the default method takes several times as long. A method that an administrator has
 * chosen is kept, since a standby may lack lz4. Servers before version 14 have no choice.
 */
const compressQuickly =
  "SELECT set_config(name, 'lz4', false) FROM pg_settings " +
  "WHERE name = 'default_toast_compression' AND source = 'default' AND 'lz4' = ANY(enumvals)";

/**
 * With these the server ends the sessions of a vanished machine, and so releases their locks, after 60 seconds. A node
 * that is only cut off notices that within 40 seconds, so it leaves the cluster before a successor can start.
 */
const keepAlive = { idleSeconds: 30, intervalSeconds: 10, count: 3 } as const;

/** Changes the settings of a session, which must belong to this process alone. */
export async function configureSession(session: PostgresSession, timeoutMs: number): Promise<void> {
  // Only a warning shows that a commit has not waited for the standbys.
  await session.query('SET client_min_messages = warning');
  await session.query(`SET lock_timeout = ${Math.round(lockWaitPart * timeoutMs)}`);
  await session.query(stayConnected);
  await session.query(hideParameters);
  await session.query(compressQuickly);
  const idleSeconds = await limitSetting(session, 'tcp_keepalives_idle', keepAlive.idleSeconds);
  const intervalSeconds = await limitSetting(session, 'tcp_keepalives_interval', keepAlive.intervalSeconds);
  const count = await limitSetting(session, 'tcp_keepalives_count', keepAlive.count);
  // TCP sends no keepalives while a response is unacknowledged.
  await limitSetting(session, 'tcp_user_timeout', 1000 * (idleSeconds + count * intervalSeconds));
}

/**
 * Lowers a setting to `max`. A lower value of the operator is kept; 0 stands for the default of the operating system.
 *
 * @returns The value in effect.
 */
async function limitSetting(session: PostgresSession, name: string, max: number): Promise<number> {
  const [setting] = await session.query<{ readonly value: string }>(
    'SELECT set_config(name, least(nullif(greatest(setting::int, 0), 0), $2::int)::text, false) AS value ' +
      'FROM pg_settings WHERE name = $1',
    [name, max],
  );
  return Number(setting?.value ?? max);
}
