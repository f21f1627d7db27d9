import type { PostgresSession } from './postgres-session.js';

/** How long a statement waits for a lock of a row or a table, in milliseconds: no other process should hold one. */
const lockTimeoutMs = 2000;

/** Keeps the sessions of an idle node open, whatever applies to others. Servers before version 14 end no idle ones. */
const stayConnected = "SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'";

/** Changes the settings of a session, which must belong to this process alone. */
export async function configureSession(session: PostgresSession): Promise<void> {
  await session.setDurable(true);
  await session.connection.query(`SET lock_timeout = ${lockTimeoutMs}`);
  await session.connection.query(stayConnected);
}
