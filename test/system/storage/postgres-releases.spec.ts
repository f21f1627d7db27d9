import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { loadSettings } from '../../../src/platform/config/reading/load-settings.js';
import { at } from '../../../src/shared/lib/assert.js';
import { storageOptions } from '../../../src/storage/storage.config.js';
import { Configuration, encodeConfiguration } from '../../../src/raft/index.js';
import type { Entry } from '../../../src/raft/index.js';
import type { PostgresOptions } from '../../../src/storage/postgres/postgres-options.js';
import { setAside } from '../../../src/storage/set-aside.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { append, entry, hardState, metadata } from '../../support/storage/samples.js';
import type { StartedStores } from '../../support/storage/store-fixture.js';

const id = 'kv-0';
const addressIn = (namespace: string): string => `${id}.kv-peers.${namespace}.svc.cluster.local:8089`;

function membersAt(raftAddr: string): Configuration {
  return new Configuration([{ id, instanceId: 'a', httpAddr: raftAddr, raftAddr, role: 'voter', promote: false }]);
}

function configurationEntry(index: number, raftAddr: string): Entry {
  return { ...entry(index), kind: 'configuration', data: encodeConfiguration(membersAt(raftAddr)) };
}

describeWithPostgres('releases of one name in one database', () => {
  let server: PostgresServer;
  let url: string;
  let running: StartedStores[];

  /** The storage of the first pod in a namespace, from the settings that the chart gives it. */
  function optionsIn(namespace: string, variables: Readonly<Record<string, string | undefined>> = {}): PostgresOptions {
    const line = loadSettings([`--id=${id}`, `--raddr=${addressIn(namespace)}`, '--storage=postgres'], {
      RAFTDB_POSTGRES_URL: url,
      RAFTDB_POSTGRES_SCHEMA_PREFERRED: `raftdb_${namespace}_${id}`,
      ...variables,
    });
    const options = line.kind === 'run' ? storageOptions(line.settings) : null;
    if (options?.kind !== 'postgres') {
      throw new Error('the settings name no Postgres server');
    }
    return options;
  }

  async function open(options: PostgresOptions): Promise<StartedStores> {
    const stores = new PostgresFixture(server, options).start();
    running.push(stores);
    await stores.log.open(id);
    return stores;
  }

  /** A running node of an earlier chart, which has had these addresses. */
  async function earlierNode(...addresses: readonly string[]): Promise<StartedStores> {
    const stores = await open(optionsIn('production', { RAFTDB_POSTGRES_SCHEMA_PREFERRED: undefined }));
    for (const [position, address] of addresses.entries()) {
      await stores.log.write(append([configurationEntry(position + 1, address)], hardState(1)));
    }
    return stores;
  }

  async function placeOf(options: PostgresOptions): Promise<string | null> {
    const { log } = await open(options);
    await log.close();
    return log.place();
  }

  beforeAll(async () => {
    server = await PostgresServer.start({ settings: [] });
    await server.query("CREATE ROLE limited LOGIN PASSWORD 'limited'");
  });

  beforeEach(() => {
    ({ url } = server);
    running = [];
  });

  afterEach(async () => {
    await Promise.all(running.map(({ log }) => log.close()));
    for (const { nspname } of await server.query("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'raftdb%'")) {
      await server.dropSchema(String(nspname));
    }
  });

  afterAll(async () => {
    await server.stop();
  });

  it('have schemas of their own', async () => {
    const releases = [await open(optionsIn('production')), await open(optionsIn('staging'))];

    expect(releases.map(({ log }) => log.place())).toEqual([
      'the schema raftdb_production_kv-0',
      'the schema raftdb_staging_kv-0',
    ]);
  });

  it.each(['running', 'stopped'])('leave alone the schema of an earlier release that is %s', async (state) => {
    const { log } = await earlierNode(addressIn('production'));
    // A stored value that looks like a configuration decides nothing.
    await log.write(append([{ ...configurationEntry(2, addressIn('staging')), kind: 'command' }]));
    if (state === 'stopped') {
      await log.close();
    }

    expect(await placeOf(optionsIn('staging'))).toBe('the schema raftdb_staging_kv-0');

    expect(await server.query('SELECT epoch::int FROM "raftdb_kv-0".store_owner')).toEqual([{ epoch: 1 }]);
  });

  it.each([
    ['the same address', [addressIn('production')]],
    ['another domain and port', [`${id}.kv-peers.production.svc.example.test:9000`]],
    ['an address without a namespace', ['10.0.0.7:8089']],
    ['an address that it has moved to', [addressIn('trial'), addressIn('production')]],
  ])('keep the schema in which the node has %s', async (_what, addresses) => {
    await (await earlierNode(...addresses)).log.close();

    expect(await placeOf(optionsIn('production'))).toBe('the schema raftdb_kv-0');
  });

  it('are told apart by the snapshot once the log is compacted', async () => {
    const { log, snapshots } = await earlierNode(addressIn('production'));
    await snapshots.begin('local');
    await snapshots.write('local', 0, Uint8Array.of(1));
    const position = { lastIncludedIndex: 1, lastIncludedTerm: 1, lastIncludedTimeMs: 0 };
    const configuration = membersAt(addressIn('production'));
    await snapshots.commit('local', { ...position, configuration, chunkCount: 1, byteCount: 1 });
    await log.compact(1);
    await log.close();

    expect(await placeOf(optionsIn('staging'))).toBe('the schema raftdb_staging_kv-0');
    expect(await placeOf(optionsIn('production'))).toBe('the schema raftdb_kv-0');
  });

  it.each([
    [
      'that names the node and a member elsewhere',
      [
        [id, 'production'],
        ['other', 'elsewhere'],
      ],
      'raftdb_staging_kv-0',
    ],
    ['that names only another member', [['other', 'production']], 'raftdb_staging_kv-0'],
    ['missing', [], 'raftdb_kv-0'],
  ])('never take an encrypted log for empty, with a snapshot %s', async (_what, members, inStaging) => {
    const keys = ['ab'.repeat(32)];
    const { log, snapshots } = await earlierNode(addressIn('production'));
    if (members.length > 0) {
      const configuration = new Configuration(
        members.map(([name = '', namespace = '']) => ({
          ...at(membersAt(addressIn(namespace)).members, 0),
          id: name,
          instanceId: name,
        })),
      );
      await snapshots.begin('local');
      await snapshots.write('local', 0, Uint8Array.of(1));
      await snapshots.commit('local', { ...metadata(1, [Uint8Array.of(1)]), configuration });
    }
    await log.close();
    const converted = await open({ ...optionsIn('production'), keys });
    await converted.log.convert();
    await converted.log.close();

    expect(await placeOf({ ...optionsIn('production'), keys })).toBe('the schema raftdb_kv-0');
    expect(await placeOf({ ...optionsIn('staging'), keys })).toBe(`the schema ${inStaging}`);
  });

  it('set aside only their own schema', async () => {
    await earlierNode(addressIn('production'));
    await placeOf(optionsIn('staging'));

    expect(await setAside(optionsIn('staging'), 'abc')).toBe('schema raftdb_staging_kv-0_removed_abc');
  });

  it('keep the default schema for a node that replaces one there, so that a rollback finds it', async () => {
    await (await earlierNode(addressIn('production'))).log.close();
    await setAside(optionsIn('production'), 'abc');

    expect(await placeOf(optionsIn('staging'))).toBe('the schema raftdb_staging_kv-0');
    expect(await placeOf(optionsIn('production'))).toBe('the schema raftdb_kv-0');
    // It has not joined yet, so the schema does not show whose it is.
    expect(await placeOf(optionsIn('production'))).toBe('the schema raftdb_kv-0');
  });

  it('keep the preferred schema for a node that replaces one there', async () => {
    const { log } = await open(optionsIn('staging'));
    await log.write(append([configurationEntry(1, addressIn('staging'))], hardState(1)));
    await log.close();
    await setAside(optionsIn('staging'), 'abc');

    expect(await placeOf(optionsIn('staging'))).toBe('the schema raftdb_staging_kv-0');
  });

  it('use a schema that is named explicitly', async () => {
    expect(await placeOf(optionsIn('staging', { RAFTDB_POSTGRES_SCHEMA: 'raftdb_own' }))).toBe('the schema raftdb_own');
  });

  it('use an empty default schema only if the role cannot create one', async () => {
    await server.query('CREATE SCHEMA "raftdb_kv-0" AUTHORIZATION limited');
    expect(await placeOf(optionsIn('staging'))).toBe('the schema raftdb_staging_kv-0');

    url = url.replace(/\/\/.*@/, '//limited:limited@');
    expect(await placeOf(optionsIn('production'))).toBe('the schema raftdb_kv-0');
  });

  it('do not start empty beside a default schema that they cannot read, until theirs is created', async () => {
    await earlierNode(addressIn('production'));
    url = url.replace(/\/\/.*@/, '//limited:limited@');

    await expect(open(optionsIn('staging'))).rejects.toThrow('create the schema raftdb_staging_kv-0');

    await server.query('CREATE SCHEMA "raftdb_staging_kv-0" AUTHORIZATION limited');
    expect(await placeOf(optionsIn('staging'))).toBe('the schema raftdb_staging_kv-0');
  });
});
