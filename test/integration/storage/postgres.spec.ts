import { afterAll, beforeAll } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresDamageFixture } from '../../support/storage/damage-fixture.js';
import { describeLogStore } from '../../support/storage/log-store.contract.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { describeProtection } from '../../support/storage/protection.contract.js';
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
});
