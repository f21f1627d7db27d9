import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { loadState } from '../../../src/consensus/start/load-state.js';
import type { Stores } from '../../../src/consensus/start/load-state.js';
import {
  decodeCommand,
  encodeCommand,
  KeyValueStore,
  readBatchResults,
  rootTokenId,
} from '../../../src/state-machine/index.js';
import { describeWithPostgres, hasPostgres } from '../../support/postgres/postgres.js';
import { goldenData, goldenFolder } from '../../support/golden/golden-files.js';
import { keptKeys, routes } from '../../support/golden/level-7.js';
import { contentsOf, readBack } from '../../support/golden/read-back.js';
import type { GoldenCluster, GoldenNode } from '../../support/golden/read-back.js';
import { LocalSqliteStores } from '../../support/storage/local-sqlite-stores.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';
import { idOf, keyA } from '../../support/storage/secret-data.js';

/** What each start opens: the same data, by a process of its own. */
type Start = (keys?: readonly string[]) => Stores;

const all = goldenData();

let server: PostgresServer;

if (hasPostgres) {
  beforeAll(async () => {
    server = await PostgresServer.start();
  });

  afterAll(() => server.stop());
}

async function loadSchema({ schema }: PostgresFixture, file: string): Promise<void> {
  await server.query(`CREATE SCHEMA ${schema}; SET search_path TO ${schema};\n${readFileSync(file, 'utf8')}`);
}

/** The data are what they were, can be written, and can be opened once more, also after each conversion. */
async function isUsable(
  start: Start,
  { state }: GoldenCluster,
  node: GoldenNode,
  { hasTokens, key }: { readonly hasTokens: boolean; readonly key: string | undefined },
): Promise<void> {
  const own = key === undefined ? [] : [key];
  const first = start(own);
  const found = await readBack(first, node.id);
  expect(found).toEqual({ state, node: { ...node, bootNumber: node.bootNumber + 1 } });

  const index = node.lastIndex + 1;
  const command = { kind: 'put', entries: [{ key: 'new', value: encodeText('"new"') }], condition: null } as const;
  const actor = { tokenId: rootTokenId, tokenName: rootTokenId };
  const entry = {
    index,
    term: node.currentTerm,
    kind: 'command',
    timeMs: Number.MAX_SAFE_INTEGER,
    proposal: null,
    data: encodeCommand({ idempotency: null, command, ...(hasTokens ? { actor } : {}) }),
  } as const;
  const { currentTerm, votedFor } = node;
  await first.log.write({ reset: null, entries: [entry], hardState: { currentTerm, votedFor, commitIndex: index } });
  await first.log.close();

  for (const [starts, keys] of [own, [keyA, ...own], ['none', keyA], []].entries()) {
    const later = start(keys);
    const again = await readBack(later, node.id);
    await later.log.close();
    expect(again.node).toMatchObject({
      lastIndex: index,
      commitIndex: index,
      bootNumber: node.bootNumber + 2 + starts,
    });
    expect(later.log.protection?.encryptionKey).toBe(idOf(keys[0] ?? 'none'));
    expect(again.state.revision).toBe(state.revision + 1);
    expect(again.state.keys.filter((item) => item.key !== 'new')).toEqual(state.keys);
  }
}

it('there are data of every version that is named in a folder', () => {
  expect(all.length).toBeGreaterThan(0);
  expect(all.map(({ folder, expected }) => folder.endsWith(`/${expected.version}`))).toEqual(all.map(() => true));
});

describe.each(all)('data that version $expected.version left', ({ folder, expected }) => {
  const { sqlite, alone, postgres, encrypted } = expected;
  const hasTokens = expected.level !== undefined;
  const nodesOf = (part: string, cluster: GoldenCluster | undefined, key?: string) =>
    cluster?.nodes.map((node) => ({ id: node.id, part, cluster, node, key })) ?? [];

  it('hold what is easily lost: odd keys, remembered answers, a learner, a log behind a snapshot', () => {
    for (const { state, nodes } of [sqlite, alone, postgres]) {
      const keys = state.keys.map(({ key }) => key);
      expect(keys).toEqual(
        expect.arrayContaining(['__proto__', '\u{1f418}', 'caf\u00e9', 'cafe\u0301', '/', ' ', '..']),
      );
      expect(keys).not.toEqual(expect.arrayContaining(['deleted']));
      expect(state.idempotencyEntries).toBeGreaterThan(0);
      expect(state.members.filter(({ role }) => role === 'learner')).toHaveLength(1);
      expect(nodes.every((node) => node.snapshotIndex > 0 && node.lastIndex > node.snapshotIndex)).toBe(true);
    }
  });

  it.each([
    ...nodesOf('sqlite', sqlite),
    ...nodesOf('alone', alone),
    ...nodesOf('encrypted/alone', encrypted?.alone, encrypted?.key),
  ])('in the directory of $id in $part are read, written and read again', async ({ part, cluster, node, key }) => {
    const root = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
    const copy = join(root, 'data');
    cpSync(join(folder, part, node.id), copy, { recursive: true });
    const warnings: string[] = [];
    try {
      await isUsable(
        (keys) => new LocalSqliteStores(copy, (warning) => warnings.push(warning), { keys }),
        cluster,
        node,
        {
          hasTokens,
          key,
        },
      );
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
    expect(warnings).toEqual([]);
  });

  describeWithPostgres('in Postgres', () => {
    it.each([...nodesOf('postgres', postgres), ...nodesOf('encrypted/postgres', encrypted?.postgres, encrypted?.key)])(
      'under $id in $part are read, written and read again',
      async ({ part, cluster, node, key }) => {
        const fixture = new PostgresFixture(server);
        await loadSchema(fixture, join(folder, part, `${node.id}.sql`));
        try {
          await isUsable((keys) => fixture.start(keys), cluster, node, { hasTokens, key });
        } finally {
          await fixture.remove();
        }
        expect(fixture.warnings).toEqual([]);
      },
    );
  });
});

it('the log of version 0.2.0 replays with its own results where level 5 has others', async () => {
  const copy = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
  cpSync(join(goldenFolder, '0.2.0/alone/alone'), copy, { recursive: true });
  const stores = new LocalSqliteStores(copy, () => undefined);
  try {
    const store = new KeyValueStore();
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
    const { snapshot, entries } = (await loadState(stores, store, 'alone')).durable;
    expect([store.level, store.peek().leases.size, store.peek().auth.tokens.required]).toEqual([4, 2, true]);

    const replayed = entries
      .filter(({ kind, index }) => kind === 'command' && index > (snapshot?.lastIncludedIndex ?? 0))
      .map((entry) => ({ ...decodeCommand(entry.data), result: store.apply(entry) }));

    expect(replayed.filter(({ command, result }) => 'step' in command && result.kind === 'deleted')).toMatchObject([
      { command: { step: 'release', name: 'locks/twice' } },
      { command: { step: 'leave', name: 'locks/twice' }, result: { deleted: 1 } },
      { command: { step: 'release', name: 'locks/foreign' }, actor: { tokenName: 'other' }, result: { deleted: 2 } },
      { command: { step: 'revoke' }, result: { deleted: 3 } },
    ]);
  } finally {
    await stores.log.close();
    rmSync(copy, { recursive: true, force: true });
  }
});

it('the data of version 0.3.0 hold what level 5 adds: a capacity, and several attempts of a lock request', async () => {
  const copy = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
  cpSync(join(goldenFolder, '0.3.0/alone/alone'), copy, { recursive: true });
  const stores = new LocalSqliteStores(copy, () => undefined);
  try {
    const store = new KeyValueStore();
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
    const { entries } = (await loadState(stores, store, 'alone')).durable;
    const attempts = entries
      .filter(({ kind }) => kind === 'command')
      .map(({ data }) => decodeCommand(data))
      .filter(({ idempotency }) => idempotency?.key === 'wait-tail');
    expect([store.level, attempts.length]).toEqual([5, 2]);

    const withCapacity = store.checksum();
    const data = encodeCommand({ idempotency: null, command: { kind: 'quota', step: 'forget', id: 'alone' } });
    store.apply({ index: Number.MAX_SAFE_INTEGER, timeMs: 0, data });
    expect(store.checksum()).not.toBe(withCapacity);
  } finally {
    await stores.log.close();
    rmSync(copy, { recursive: true, force: true });
  }
});

describe('the data of version 0.4.0 hold bytes, batches, schemas and bound tokens in the snapshot and in the log', () => {
  const batchResults = [
    ...['written', 'written', 'written', 'written', 'written', 'deleted'],
    ...['conditionFailed', 'schemaViolation', 'forbidden', 'leaseNotFound', 'lockLost'],
  ];

  /** What the store has of one part of the story. */
  function heldOf(store: KeyValueStore, part: string): unknown {
    const { keys, schemas = [], boundTokens = [] } = contentsOf(store);
    const batch = store.peek().rememberedResult(`batch-${part}`, 'sso:member');
    return {
      bytes: keys.filter(({ key, isBytes }) => isBytes === true && key.includes(part)).length,
      batch: batch?.kind === 'batch' ? [...readBatchResults(batch.results).values()].map(({ kind }) => kind) : [],
      schemas: schemas.filter(({ scope }) => JSON.stringify(scope).includes(part)).length,
      boundTokens: boundTokens.filter(({ name }) => name.startsWith(part)).length,
    };
  }

  async function expectBothParts(stores: Stores, id: string): Promise<void> {
    const whole = { bytes: 6, batch: batchResults, schemas: 3, boundTokens: 2 };
    const none = { bytes: 0, batch: [], schemas: 0, boundTokens: 0 };
    const store = new KeyValueStore();
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
    const { snapshot, entries } = (await loadState(stores, store, id).finally(() => stores.log.close())).durable;
    expect([store.level, heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([6, whole, none]);

    entries
      .filter(({ kind, index }) => kind === 'command' && index > (snapshot?.lastIncludedIndex ?? 0))
      .forEach((entry) => store.apply(entry));
    expect([heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([whole, whole]);
  }

  inEachStorage('0.4.0', expectBothParts);
});

describe('the data of version 0.5.0 hold kept lifetimes and lasting versions in the snapshot and in the log', () => {
  /** The value of a key, and its lease or the hours that it has left. */
  function keyOf(store: KeyValueStore, key: string): string {
    const { keyspace } = store.read();
    const value = Buffer.from(keyspace.get(key)?.value ?? []).toString();
    const lifetime = keyspace.lifetimeOf(key);
    if (lifetime === null) {
      return value;
    }
    return 'lease' in lifetime ? `${value} leased` : `${value} for ${Math.round(lifetime.ttlMs / 3_600_000)}h`;
  }

  function changesOf(store: KeyValueStore, key: string): unknown[] {
    const { changes } = store
      .read()
      .keyspace.historyReader.changes(key, { before: null, limit: 100, bytesMax: Infinity });
    return changes.map(({ stored, reason }) =>
      stored === null ? reason : Buffer.from(stored.value).toString(stored.isBytes === true ? 'base64' : 'utf8'),
    );
  }

  function heldOf(store: KeyValueStore, part: 'snapshot' | 'tail'): unknown {
    return {
      kept: routes.map((route) => Object.values(keptKeys(part, route)).map((key) => keyOf(store, key))),
      versions: changesOf(store, `${part}/versioned`),
    };
  }

  /** Pushes all earlier changes out of the shared history, so that only lasting versions and current values remain. */
  function floodHistory(store: KeyValueStore, lastIndex: number): void {
    const entries = [{ key: 'flood', value: encodeText(`"${'v'.repeat(20_000)}"`) }];
    const limit = { kind: 'history', bytesMax: 50_000, sinceRevision: store.revision(), epochMs: 0 } as const;
    const put = { kind: 'put', entries, condition: null } as const;
    const actor = { tokenId: rootTokenId, tokenName: rootTokenId };
    [limit, put, put, put, put, put].forEach((command, position) => {
      store.apply({
        index: lastIndex + 1 + position,
        timeMs: 0,
        data: encodeCommand({ idempotency: null, command, actor }),
      });
    });
  }

  async function expectBothParts(stores: Stores, id: string): Promise<void> {
    const whole = {
      kept: routes.map(() => ['2', '2 for 24h', '2 leased', '2 for 48h']),
      versions: ['3', 'expired', '2', 'revoked', '1', 'deleted', '/wD+'],
    };
    const none = { kept: routes.map(() => ['', '', '', '']), versions: [] };
    const store = new KeyValueStore();
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
    const { snapshot, entries } = (await loadState(stores, store, id).finally(() => stores.log.close())).durable;
    expect([store.level, heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([7, whole, none]);

    entries
      .filter(({ kind, index }) => kind === 'command' && index > (snapshot?.lastIncludedIndex ?? 0))
      .forEach((entry) => store.apply(entry));
    floodHistory(store, entries.at(-1)?.index ?? 0);
    expect([heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([whole, whole]);
    expect(keyOf(store, 'leased/continued')).toBe('"tail" for 24h');
    expect(changesOf(store, 'leased/continued')).toEqual(['"tail"', '"snapshot"']);
    expect(changesOf(store, 'discarded')).toEqual(['"tail"']);
  }

  inEachStorage('0.5.0', expectBothParts);
});

describe('the data of version 0.6.0 hold expiries and the rules of leases in the snapshot and in the log', () => {
  const writes = ['timely', 'expired', 'beyond-retention', 'extended'];

  /** Whether the token of this name may renew the lease of the key that is named after it. */
  function mayRenew(store: KeyValueStore, name: string): boolean | null {
    const { auth, keyspace } = store.read();
    const token = [...auth.tokens.all()].find((each) => each.name === name);
    const lifetime = keyspace.lifetimeOf(`leased/${name}`);
    if (token === undefined || lifetime === null || !('lease' in lifetime)) {
      return null;
    }
    const actor = { tokenId: token.id, tokenName: name };
    return auth.refusal(actor, auth.renewalPermissions(actor, lifetime.lease)) === null;
  }

  function heldOf(store: KeyValueStore, part: string): unknown {
    const { keys } = contentsOf(store);
    return {
      written: writes.filter((name) => keys.some(({ key }) => key === `${part}/expiry/${name}`)),
      remembered: writes.filter(
        (name) => store.peek().rememberedResult(`${name}-${part}`, rootTokenId)?.kind === 'written',
      ),
      mayRenew: [mayRenew(store, `${part}-unchanged`), mayRenew(store, `${part}-narrowed`)],
    };
  }

  async function expectBothParts(stores: Stores, id: string): Promise<void> {
    const whole = { written: ['timely', 'extended'], remembered: ['timely', 'extended'], mayRenew: [true, false] };
    const none = { written: [], remembered: [], mayRenew: [null, null] };
    const store = new KeyValueStore();
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
    const { snapshot, entries } = (await loadState(stores, store, id).finally(() => stores.log.close())).durable;
    expect([store.level, heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([8, whole, none]);

    const results = entries
      .filter(({ kind, index }) => kind === 'command' && index > (snapshot?.lastIncludedIndex ?? 0))
      .map((entry) => ({ ...decodeCommand(entry.data), result: store.apply(entry) }))
      .filter(({ expiresMs }) => expiresMs !== undefined)
      .map(({ result }) => result.kind);
    expect(results).toEqual(['written', 'expiryRejected', 'expiryRejected', 'written']);

    // Without their extension, two of the records would expire after one minute.
    const data = encodeCommand({ idempotency: null, command: { kind: 'quota', step: 'expire' } });
    store.apply({ index: Number.MAX_SAFE_INTEGER, timeMs: store.peek().timeMs + 300_000, data });
    expect([heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([whole, whole]);
  }

  inEachStorage('0.6.0', expectBothParts);
});

describe('the data of version 0.8.0 hold increments in the snapshot and in the log', () => {
  function heldOf(store: KeyValueStore, part: string): unknown {
    const results = ['increment', 'out-of-range', 'no-integer'].map((name) => `${name}-${part}`);
    return {
      counter: contentsOf(store).keys.find(({ key }) => key === `${part}/counter`)?.value,
      remembered: results.flatMap((key) => store.peek().rememberedResult(key, rootTokenId)?.kind ?? []),
    };
  }

  inEachStorage('0.8.0', async (stores, id) => {
    const whole = { counter: '-7', remembered: ['incremented', 'outOfRange', 'notAnInteger'] };
    const store = new KeyValueStore();
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
    const { snapshot, entries } = (await loadState(stores, store, id).finally(() => stores.log.close())).durable;
    expect([store.level, heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([9, whole, { remembered: [] }]);

    entries
      .filter(({ kind, index }) => kind === 'command' && index > (snapshot?.lastIncludedIndex ?? 0))
      .forEach((entry) => store.apply(entry));
    expect([heldOf(store, 'snapshot'), heldOf(store, 'tail')]).toEqual([whole, whole]);
  });
});

it.each(['alone', 'encrypted/alone'])(
  'the data of version 0.8.0 in %s hold an erase in the snapshot and in the log',
  async (part) => {
    const copy = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
    cpSync(join(goldenFolder, '0.8.0', part, 'alone'), copy, { recursive: true });
    const { key = '' } = all.find(({ expected }) => expected.version === '0.8.0')?.expected.encrypted ?? {};
    const stores = new LocalSqliteStores(copy, () => undefined, { keys: part === 'alone' ? [] : [key] });
    try {
      const store = new KeyValueStore();
      const versions = () =>
        ['snapshot', 'tail'].map(
          (each) =>
            store
              .read()
              .keyspace.historyReader.changes(`${each}/erased`, { before: null, limit: 9, bytesMax: Infinity }).changes
              .length,
        );
      // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
      const { snapshot, entries } = (await loadState(stores, store, 'alone')).durable;
      expect(versions()).toEqual([1, 2]);

      entries
        .filter(({ kind, index }) => kind === 'command' && index > (snapshot?.lastIncludedIndex ?? 0))
        .forEach((entry) => store.apply(entry));
      expect([versions(), store.erasedIndex]).toEqual([[1, 1], entries.at(-1)?.index]);
    } finally {
      await stores.log.close();
      rmSync(copy, { recursive: true, force: true });
    }
  },
);

/** Declares a test for a single node, a crashed member and a member on Postgres. The check must close the stores. */
function inEachStorage(version: string, expectBothParts: (stores: Stores, id: string) => Promise<void>): void {
  it.each([
    ['alone', 'alone'],
    ['sqlite', 'node03'],
  ])('in %s/%s', async (part, id) => {
    const copy = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
    cpSync(join(goldenFolder, version, part, id), copy, { recursive: true });
    try {
      await expectBothParts(new LocalSqliteStores(copy, () => undefined), id);
    } finally {
      rmSync(copy, { recursive: true, force: true });
    }
  });

  describeWithPostgres('in Postgres', () => {
    it('under node01', async () => {
      const fixture = new PostgresFixture(server);
      try {
        await loadSchema(fixture, join(goldenFolder, version, 'postgres/node01.sql'));
        await expectBothParts(fixture.start(), 'node01');
      } finally {
        await fixture.remove();
      }
    });
  });
}
