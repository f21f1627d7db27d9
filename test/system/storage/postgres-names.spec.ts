import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { quoted } from '../../../src/storage/postgres/postgres-schema.js';
import { setAside } from '../../../src/storage/set-aside.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { append, entries, entry, hardState, places, takeSnapshot } from '../../support/storage/samples.js';

/** A server takes its time to start. */
let server: PostgresServer;
let fixtures: PostgresFixture[];

beforeAll(async () => {
  server = await PostgresServer.start();
});

afterAll(async () => {
  await server.stop();
});

beforeEach(() => {
  fixtures = [];
});

afterEach(async () => {
  for (const fixture of fixtures) {
    await fixture.remove();
    await server.query(`DROP SCHEMA IF EXISTS ${quoted(fixture.options.schema)} CASCADE`);
  }
});

function under(schema: string): PostgresFixture {
  const fixture = new PostgresFixture(server, { schema });
  fixtures.push(fixture);
  return fixture;
}

async function tablesIn(schema: string): Promise<number> {
  const rows = await server.query('SELECT 1 FROM pg_tables WHERE schemaname = $1', [schema]);
  return rows.length;
}

describeWithPostgres('a schema', () => {
  it.each([
    'raftdb_db1.example.com',
    'postgres.a',
    '.a..b.',
    'a"b',
    'a""b',
    `o'b; DROP SCHEMA public`,
    'With Space',
    'é'.repeat(31),
  ])('by the name %s holds all of its tables, is found again, measured and set aside', async (name) => {
    const fixture = under(name);
    const first = fixture.start();
    await first.log.open('n1');
    await first.log.write(append(entries({ first: 1, last: 4 }), hardState(1, 4)));
    await first.log.write(append([entry(5), entry(6)]));
    await takeSnapshot(first.snapshots, 4);
    await first.log.compact(4);
    await first.log.close();

    const second = fixture.start();
    const found = await second.log.open('n1');
    expect([places(found.entries), found.identity.bootNumber]).toEqual(['5@1 6@1', 2]);
    expect(await second.snapshots.latest()).toMatchObject({ lastIncludedIndex: 4 });
    expect(await tablesIn(name)).toBe(10);
    expect(await second.client.storedBytes()).toBeGreaterThan(0);
    await second.log.close();

    const aside = (await setAside(fixture.options, found.identity.instanceId)).replace(/^schema /, '');
    expect([await tablesIn(name), await tablesIn(aside)]).toEqual([0, 10]);
    await server.query(`DROP SCHEMA ${quoted(aside)} CASCADE`);
  });

  it('whose name means another one to the server is refused', async () => {
    await expect(under('$user').start().log.open('n1')).rejects.toMatchObject({
      code: 'UNUSABLE',
      message: expect.stringContaining('does not let this role use the schema $user'),
    });
  });

  it.each(['"spelt"', 'spelt\r', ' spelt', "'spelt'"])(
    'asked for as %j takes no place of the one that holds the data, nor that of it, unless it is made on purpose',
    async (odd) => {
      for (const [there, asked] of [
        ['spelt', odd],
        [odd, 'spelt'],
      ] as const) {
        const { log } = under(there).start();
        await log.open('n1');
        await log.close();

        const other = under(asked);
        await expect(other.start().log.open('n1')).rejects.toMatchObject({
          code: 'UNUSABLE',
          message: expect.stringContaining(`${JSON.stringify(there)} holds the data of a node`),
        });
        expect(await server.query('SELECT 1 FROM pg_namespace WHERE nspname = $1', [asked])).toEqual([]);

        await server.query(`CREATE SCHEMA ${quoted(asked)}`);
        expect((await other.start().log.open('n1')).identity.bootNumber).toBe(1);
        for (const fixture of fixtures.splice(0)) {
          await fixture.remove();
          await server.query(`DROP SCHEMA ${quoted(fixture.options.schema)} CASCADE`);
        }
      }
    },
  );
});
