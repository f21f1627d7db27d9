import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Deferred } from '../../../src/shared/lib/deferred.js';
import type { LogStore } from '../../../src/consensus/ports/log-store.port.js';
import type { PostgresOptions } from '../../../src/storage/postgres/postgres-options.js';
import { until } from '../../support/eventually.js';
import { describeIf } from '../../support/optional.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { PostgresStandby } from '../../support/postgres/postgres-standby.js';
import { canStartPostgres } from '../../support/postgres/postgres.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { append, entry, hardState, places, takeSnapshot } from '../../support/storage/samples.js';

const describeWithServer = describeIf(canStartPostgres());

let server: PostgresServer;
let fixture: PostgresFixture;

/** Opens a new schema, and writes the first entry. */
async function startNode(options: Partial<PostgresOptions> = {}): Promise<ReturnType<PostgresFixture['start']>> {
  fixture = new PostgresFixture(server, options);
  const stores = fixture.start();
  await stores.log.open('n1');
  await stores.log.write(append([entry(1)], hardState(1)));
  return stores;
}

function nextOutage(log: LogStore): Promise<Error> {
  const outage = new Deferred<Error>();
  log.onOutage = (error) => {
    outage.resolve(error);
  };
  return outage.promise;
}

function warningAbout(text: string): Promise<void> {
  return until(() => fixture.warnings.some((warning) => warning.includes(text)), `a warning about ${text}`);
}

async function storedEntries(log: LogStore): Promise<string> {
  return places((await log.open('n1')).entries);
}

describeWithServer('on one server', () => {
  beforeAll(async () => {
    server = await PostgresServer.start({ settings: ['wal_writer_delay=10s'] });
  });

  afterEach(async () => {
    await server.query('ALTER SYSTEM RESET ALL');
    await server.reload({});
    await fixture.remove();
    expect(fixture.failures).toEqual([]);
  });

  afterAll(() => server.stop());

  describe('after a reload with synchronous_commit=off', () => {
    it('entries and snapshots survive a crash, and the node waits until the setting is restored', async () => {
      const { log, snapshots } = await startNode();
      await server.reload({ synchronous_commit: 'off' });
      await warningAbout('synchronous_commit=off');
      await log.write(append([entry(2)]));
      await takeSnapshot(snapshots, 2);
      await server.crash();
      await server.resume();

      await expect(log.open('n1')).rejects.toMatchObject({
        isOutage: true,
        message: expect.stringContaining('could lose commits in a crash (synchronous_commit=off)'),
      });
      await server.reload({ synchronous_commit: null });
      expect(await storedEntries(log)).toBe('1@1 2@1');
      expect(await snapshots.latest()).toMatchObject({ lastIncludedIndex: 2 });
      expect(fixture.warnings).toHaveLength(1);
    });

    it('a starting node is refused before it changes anything', async () => {
      await server.reload({ synchronous_commit: 'off' });
      fixture = new PostgresFixture(server);

      await expect(fixture.start().log.open('n1')).rejects.toMatchObject({ code: 'UNUSABLE', isOutage: false });
      expect(await server.query('SELECT 1 FROM pg_namespace WHERE nspname = $1', [fixture.schema])).toEqual([]);
    });

    it('lost writes are found first, so that a later process is refused too', async () => {
      const { log } = await startNode();
      await log.write(append([entry(2)]));
      await server.reload({ synchronous_commit: 'off' });
      await server.query(`DELETE FROM ${fixture.schema}.log_batch WHERE first_index = 2`);
      const loss = { code: 'CORRUPT', message: expect.stringContaining('has lost acknowledged writes') };

      await expect(log.open('n1')).rejects.toMatchObject(loss);

      await server.crash();
      await server.resume();
      await server.reload({ synchronous_commit: null });
      await expect(fixture.start().log.open('n1')).rejects.toMatchObject(loss);
    });
  });

  const reloading = (name: string) => (isWeak: boolean) => server.reload({ [name]: isWeak ? 'off' : null });

  it.each([
    ['fsync=off', reloading('fsync')],
    ['full_page_writes=off', reloading('full_page_writes')],
    [
      'log_batch is UNLOGGED',
      (isWeak: boolean) => server.query(`ALTER TABLE ${fixture.schema}.log_batch SET ${isWeak ? 'UN' : ''}LOGGED`),
    ],
  ])('a node notices that %s, and writes nothing until that is changed', async (cause, change) => {
    const { log } = await startNode();
    const outage = nextOutage(log);
    const refusal = { isOutage: true, message: expect.stringContaining(`(${cause})`) };

    await change(true);

    expect(await outage).toMatchObject(refusal);
    await expect(log.write(append([entry(2)]))).rejects.toMatchObject(refusal);
    await expect(log.open('n1')).rejects.toMatchObject(refusal);
    await change(false);
    expect(await storedEntries(log)).toBe('1@1');
  });

  it('a node that accepts weak settings warns of new ones once, and continues', async () => {
    const { log } = await startNode({ acceptsWeak: true });
    await server.reload({ fsync: 'off' });
    await warningAbout('fsync=off');

    await log.write(append([entry(2)]));
    expect([await storedEntries(log), fixture.warnings.length]).toEqual(['1@1 2@1', 1]);
  });

  it('both sessions of an idle node send statements, so that no proxy closes them', async () => {
    await startNode();
    const [{ now } = {}] = await server.query('SELECT now()::text');
    const active = 'SELECT pid FROM pg_stat_activity WHERE starts_with(application_name, $1) AND query_start > $2';

    await until(async () => (await server.query(active, [`raftd ${fixture.schema} `, now])).length === 2);
    expect(fixture.warnings).toEqual([]);
  });

  describe('while a table is locked', () => {
    async function lock(table: string): Promise<() => Promise<void>> {
      const other = await server.connect();
      await other.query(`BEGIN; LOCK ${fixture.schema}.${table}`);
      return () => other.end();
    }

    it('a write waits without an outage', async () => {
      const { log } = await startNode({ timeoutMs: 60_000 });
      const unlock = await lock('log_batch');
      const write = log.write(append([entry(2)]));
      const waiting =
        "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query_start < now() - '2.5s'::interval";
      await until(async () => (await server.query(waiting)).length > 0).finally(unlock);

      await expect(write).resolves.toBeUndefined();
    });

    it('a write that runs out of time is an outage, and a second process is still refused', async () => {
      const { log } = await startNode({ timeoutMs: 2000 });
      const unlock = await lock('log_batch');

      await expect(log.write(append([entry(2)]))).rejects.toMatchObject({ isOutage: true });
      await expect(fixture.start().log.open('n1')).rejects.toMatchObject({ code: 'LOCKED', isOutage: false });
      await expect(log.open('n1')).rejects.toMatchObject({ isOutage: true });
      await unlock();
      expect(await storedEntries(log)).toBe('1@1');
    });

    it('the log continues if only the size of the snapshots cannot be read', async () => {
      const { log, client } = await startNode({ timeoutMs: 2000 });
      const unlock = await lock('snapshot_chunk');

      expect(await client.storedBytes().finally(unlock)).toBeNull();
      await expect(log.write(append([entry(2)]))).resolves.toBeUndefined();
    });

    it('a queued write that commits during a reconnect is not taken for a loss', async () => {
      const { log, snapshots } = await startNode();
      await takeSnapshot(snapshots, 1);
      const unlock = await lock('log_base');
      const calls = Promise.allSettled([log.compact(1), log.write(append([entry(2)]))]);
      await until(async () => (await server.query('SELECT 1 FROM pg_locks WHERE NOT granted')).length > 0);

      const reconnect = log.open('n1');
      await unlock();
      await calls;
      await expect(reconnect).resolves.toMatchObject({ identity: { bootNumber: 2 } });
    });
  });

  describe('if the server fails statements', () => {
    async function failInserts(table: string, code: string): Promise<() => Promise<unknown>> {
      const { schema } = fixture;
      await server.query(
        `CREATE FUNCTION ${schema}.fail() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE SQLSTATE '${code}'; END$$;` +
          `CREATE TRIGGER fail BEFORE INSERT ON ${schema}.${table} EXECUTE FUNCTION ${schema}.fail()`,
      );
      return () => server.query(`DROP FUNCTION ${schema}.fail CASCADE`);
    }

    it.each(['XX000', '58030', '53100'])('with %s, a write is an outage', async (code) => {
      const { log } = await startNode();
      const repair = await failInserts('log_batch', code);

      await expect(log.write(append([entry(2)]))).rejects.toMatchObject({ isOutage: true });
      await repair();
      expect(await storedEntries(log)).toBe('1@1');
    });

    it('for lack of space for a snapshot, the log continues', async () => {
      const { log, snapshots } = await startNode();
      await failInserts('snapshot_chunk', '53100');

      await expect(takeSnapshot(snapshots, 1)).rejects.toMatchObject({ isFull: true });
      await expect(log.write(append([entry(2)]))).resolves.toBeUndefined();
    });
  });
});

describeWithServer('with a synchronous standby', () => {
  let standby: PostgresStandby;

  beforeEach(async () => {
    // The node must not depend on the messages that the server sends by default.
    server = await PostgresServer.start({ settings: ['client_min_messages=error'] });
    standby = await PostgresStandby.start(server);
  });

  afterEach(async () => {
    await server.reload({ synchronous_standby_names: null });
    await fixture.remove();
    await standby.stop();
    await server.stop();
  });

  /** Cancels the commit of `call` while it waits for the standby, and expects an outage. */
  async function cancelCommitOf(call: Promise<unknown>): Promise<void> {
    const outage = { isOutage: true, message: expect.stringContaining('a commit was cancelled') };
    await Promise.all([
      expect(call).rejects.toMatchObject(outage),
      until(async () => (await server.cancelStatements("wait_event = 'SyncRep'")) > 0),
    ]);
  }

  it.each([
    ['an append', append([entry(2)])],
    ['a transaction', append([entry(1, 2)], hardState(2))],
  ])('%s whose wait is cancelled is not confirmed, nor read back, and a failover may lose it', async (_what, write) => {
    const { log } = await startNode();
    await standby.stop();

    await cancelCommitOf(log.write(write));
    await cancelCommitOf(log.open('n1'));

    await standby.failOver();
    expect(await storedEntries(log)).toBe('1@1');
  });

  it('a snapshot whose wait is cancelled is not confirmed', async () => {
    const { snapshots } = await startNode();
    await standby.stop();

    await cancelCommitOf(takeSnapshot(snapshots, 1));
    expect(fixture.failures).toEqual([]);
  });

  it('a process that finds the session of its predecessor waiting for it blames no second process', async () => {
    const { log } = await startNode({ timeoutMs: 2000 });
    await standby.stop();
    await expect(log.write(append([entry(2)]))).rejects.toMatchObject({ isOutage: true });
    await log.close();
    const successor = new PostgresFixture(server, { schema: fixture.schema }).start().log;

    await expect(successor.open('n1')).rejects.toMatchObject({
      isOutage: true,
      message: expect.stringContaining('waits for the synchronous standby'),
    });
  });

  it('a session that began with synchronous_commit=local waits for a standby that is added', async () => {
    await server.reload({ synchronous_standby_names: null, synchronous_commit: 'local' });
    await standby.stop();
    const { log } = await startNode();
    await server.reload({ synchronous_standby_names: 'standby' });
    // The checkpointer tells the sessions that there are standbys.
    await server.query('CHECKPOINT');

    await cancelCommitOf(log.write(append([entry(2)])));
    expect(fixture.failures).toEqual([]);
  });

  it('a node warns and continues if the server no longer waits for it', async () => {
    const { log } = await startNode();
    await server.reload({ synchronous_standby_names: null });
    await warningAbout('synchronous_standby_names');

    await log.write(append([entry(2)]));
    expect([await storedEntries(log), fixture.warnings.length]).toEqual(['1@1 2@1', 1]);
  });
});
