import { afterAll, beforeAll } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresDamageFixture } from '../../support/storage/damage-fixture.js';
import { describeDamagedRows } from './damage.contract.js';

/** A server takes its time to start. */
let server: PostgresServer;

beforeAll(async () => {
  server = await PostgresServer.start();
});

afterAll(async () => {
  await server.stop();
});

describeWithPostgres('a server', () => {
  describeDamagedRows('Postgres', () => new PostgresDamageFixture(server));
});
