import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import pg from 'pg';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeIf, hasProgram } from '../../support/optional.js';
import { PgBouncer, pgBouncerProgram } from '../../support/postgres/pgbouncer.js';
import { canStartPostgres } from '../../support/postgres/postgres.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { append, entry, hardState, places } from '../../support/storage/samples.js';

const sessionState =
  "SELECT pg_backend_pid() AS id, (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory') AS locks, " +
  "array(SELECT name || '=' || setting FROM pg_settings WHERE setting <> reset_val AND name <> 'application_name') AS changed";

/** What other clients find in `count` different sessions of a pool. */
async function sessionsOf(url: string, count: number): Promise<readonly unknown[]> {
  const clients = Array.from({ length: count }, () => new pg.Client({ connectionString: url }));
  const states: { readonly id: number }[] = [];
  for (const client of clients) {
    await client.connect();
    await client.query('BEGIN');
    states.push(...(await client.query<{ readonly id: number }>(sessionState)).rows);
  }
  for (const client of clients) {
    await client.query('COMMIT');
    await client.end();
  }
  return states.sort((a, b) => a.id - b.id);
}

describeIf(canStartPostgres() && hasProgram(pgBouncerProgram))('PgBouncer', () => {
  let server: PostgresServer;
  let pool: PgBouncer;
  let fixture: PostgresFixture;

  async function startPool(...settings: readonly string[]): Promise<void> {
    pool = await PgBouncer.start(server.url, settings);
    fixture = new PostgresFixture(server, { url: pool.url });
  }

  beforeAll(async () => {
    server = await PostgresServer.start({ settings: ['idle_session_timeout=10min'] });
  });

  afterEach(async () => {
    await fixture.remove();
    await pool.stop();
  });

  afterAll(async () => {
    await server.stop();
  });

  it.each([
    { size: 1, roundRobin: 0 },
    { size: 2, roundRobin: 0 },
    { size: 2, roundRobin: 1 },
    { size: 3, roundRobin: 1 },
  ])('in transaction mode is refused, and its sessions are unchanged: %j', async ({ size, roundRobin }) => {
    await startPool('pool_mode = transaction', `default_pool_size = ${size}`, `server_round_robin = ${roundRobin}`);
    const before = await sessionsOf(pool.url, size);

    await expect(fixture.start().log.open('n1')).rejects.toMatchObject({
      code: 'UNUSABLE',
      message: expect.stringContaining('pools transactions'),
    });

    expect(await sessionsOf(pool.url, size)).toEqual(before);
  });

  it('in statement mode is refused for the same reason', async () => {
    await startPool('pool_mode = statement');

    await expect(fixture.start().log.open('n1')).rejects.toThrow('pools transactions');
  });

  it('in session mode is accepted, and the node reconnects through it', async () => {
    await startPool('pool_mode = session');
    const { log } = fixture.start();
    await log.open('n1');
    await log.write(append([entry(1)], hardState(1)));
    await fixture.endSessions();

    await expect(log.write(append([entry(2)]))).rejects.toMatchObject({ code: 'DISCONNECTED' });
    expect(places((await log.open('n1')).entries)).toBe('1@1');
  });
});
