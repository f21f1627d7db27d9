import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresDamageFixture } from '../../support/storage/damage-fixture.js';
import { describeLogStore } from '../../support/storage/log-store.contract.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { describeProtection } from '../../support/storage/protection.contract.js';
import { eraseIndex, fill, started } from '../../support/storage/secret-data.js';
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
    await stores.log.purge(eraseIndex);
    expect(await sampled()).toEqual([{ attname: 'chunk' }]);
    await fixture.remove();
  });
});
