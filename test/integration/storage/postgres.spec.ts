import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresDamageFixture } from '../../support/storage/damage-fixture.js';
import { describeLogStore } from '../../support/storage/log-store.contract.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { describeProtection } from '../../support/storage/protection.contract.js';
import { erase, eraseIndex, fill, keyA, started } from '../../support/storage/secret-data.js';
import type { StartedStores } from '../../support/storage/store-fixture.js';
import { describeSnapshotStore } from '../../support/storage/snapshot-store.contract.js';

/** A server takes its time to start. */
let server: PostgresServer;

beforeAll(async () => {
  server = await PostgresServer.start();
});

afterAll(async () => {
  await server.stop();
});

describeWithPostgres('a server', () => {
  describeLogStore('Postgres', () => new PostgresFixture(server));
  describeSnapshotStore('Postgres', () => new PostgresFixture(server));
  describeProtection('Postgres', () => new PostgresDamageFixture(server));

  it('gathers no statistics of the data, also after a scrub', async () => {
    const fixture = new PostgresFixture(server);
    const stores = await started(fixture.start());
    const sampled = async () => {
      await server.query(`ANALYZE ${fixture.schema}.log_batch, ${fixture.schema}.snapshot_chunk`);
      const sql = "SELECT attname FROM pg_stats WHERE schemaname = $1 AND attname IN ('payload', 'data', 'chunk')";
      return server.query(sql, [fixture.schema]);
    };

    await fill(stores, 10);
    expect(await sampled()).toEqual([{ attname: 'chunk' }]);
    await erase(stores);
    expect(await sampled()).toEqual([{ attname: 'chunk' }]);
    await fixture.remove();
  });

  describe('beside a transaction like that of pg_dump, which has not locked the tables yet', () => {
    let fixture: PostgresDamageFixture;
    let stores: StartedStores;
    let dump: Awaited<ReturnType<PostgresServer['connect']>>;

    const begin = () => dump.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
    const rowsInDump = () =>
      Promise.all(
        ['log_batch', 'snapshot_chunk'].map(
          async (table) => (await dump.query(`SELECT FROM ${fixture.schema}.${table}`)).rowCount,
        ),
      );

    beforeEach(async () => {
      fixture = new PostgresDamageFixture(server);
      stores = await started(fixture.start());
      await fill(stores);
      dump = await server.connect();
    });

    afterEach(async () => {
      await dump.end();
      await fixture.remove();
    });

    it('a scrub leaves it its rows, and counts only once it has ended', async () => {
      await begin();
      const held = { hasRemnants: true, needsOperator: false };

      expect(await stores.log.purge(eraseIndex)).toBe(false);
      expect(stores.log.protection).toMatchObject({
        ...held,
        remnants: [expect.stringContaining('older transaction')],
      });
      await stores.log.scrub(null);
      expect([stores.log.protection, await rowsInDump()]).toMatchObject([held, [3, 4]]);
      await dump.query('COMMIT');
      await erase(stores);
      expect([stores.log.protection?.hasRemnants, await fixture.shows('CANARY-OLD')]).toEqual([false, false]);
    });

    it('a scrub finishes and leaves it its rows, if it began after the purge', async () => {
      await stores.log.purge(eraseIndex);
      await begin();

      await erase(stores);
      expect([stores.log.protection?.hasRemnants, await fixture.shows('CANARY-OLD')]).toEqual([false, false]);
      expect(await rowsInDump()).toEqual([2, 2]);
    });

    it('a conversion leaves it its rows, and is scrubbed afterwards', async () => {
      await stores.log.close();
      await begin();

      stores = await started(fixture.start([keyA]));
      expect([stores.log.protection?.hasRemnants, await rowsInDump()]).toEqual([true, [3, 4]]);
      await dump.query('COMMIT');
      await stores.log.scrub(null);
      expect([stores.log.protection?.hasRemnants, await fixture.shows('CANARY')]).toEqual([false, false]);
    });
  });
});
