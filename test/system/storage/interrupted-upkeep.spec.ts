import { copyFileSync, cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { isFull, isOutage } from '../../../src/consensus/ports/outage.js';
import { checkCapability, describeIf, hasProgram } from '../../support/optional.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { folderShows, PostgresDamageFixture } from '../../support/storage/damage-fixture.js';
import { LocalSqliteStores } from '../../support/storage/local-sqlite-stores.js';
import { erase, eraseIndex, fill, idOf, keyA, keyB, started, verified } from '../../support/storage/secret-data.js';
import { SmallDisks } from '../../support/storage/small-disks.js';
import type { StartedStores } from '../../support/storage/store-fixture.js';
import { watchDrivers, watchStatements } from '../../support/storage/watch-statements.js';
import { temporaryFolder } from '../../support/temporary-folder.js';

interface Upkeep {
  readonly name: string;
  /** The key files under which the data are written, and under which the upkeep runs. */
  readonly before: readonly string[];
  readonly keys: readonly string[];
  readonly run: (stores: StartedStores) => Promise<void>;
  /** Must be gone afterwards. */
  readonly canary: string;
}

const convert = ({ log }: StartedStores) => log.convert();
const upkeeps: readonly Upkeep[] = [
  { name: 'an encryption', before: [], keys: [keyA], run: convert, canary: 'CANARY' },
  { name: 'a rotation', before: [keyA], keys: [keyB, keyA], run: convert, canary: 'CANARY' },
  { name: 'a purge', before: [], keys: [], run: erase, canary: 'CANARY-OLD' },
];

const root = temporaryFolder();
const sqliteIn = (folder: string) => (keys: readonly string[]) =>
  new LocalSqliteStores(folder, () => undefined, { keys });
type Start = (keys: readonly string[]) => StartedStores;

let unwatch: () => void;

beforeAll(() => {
  unwatch = watchDrivers();
});

afterAll(() => {
  unwatch();
});

async function prepare(start: Start, { before }: Upkeep, bytes?: number): Promise<void> {
  const stores = await started(start(before));
  await fill(stores, bytes);
  await stores.log.close();
}

/** After an interruption, the data are whole. A purge is repeated only if the store does not claim to have finished it. */
async function requireRecovery(start: Start, upkeep: Upkeep, shows: () => Promise<boolean> | boolean, bytes?: number) {
  const stores = await started(start(upkeep.keys));
  if (upkeep.run === erase && stores.log.protection?.erasedIndex !== eraseIndex) {
    await erase(stores);
  }
  expect([stores.log.protection, await shows()]).toMatchObject([
    { encryptionKey: idOf(upkeep.keys[0] ?? 'none'), hasRemnants: false },
    false,
  ]);
  await stores.log.close();
  const firstIndex = upkeep.run === erase ? eraseIndex + 1 : 1;
  expect(await verified(start(upkeep.keys.slice(0, 1)), bytes)).toEqual({ firstIndex, snapshotIndex: 6 });
}

function copyDatabase(from: string, to: string, file: string): void {
  mkdirSync(to, { recursive: true });
  for (const name of [file, `${file}-wal`]) {
    rmSync(join(to, name), { force: true });
    if (existsSync(join(from, name))) {
      copyFileSync(join(from, name), join(to, name));
    }
  }
}

describe.each(upkeeps)('$name', (upkeep) => {
  it('in SQLite loses nothing to a kill or a power cut at any statement', async () => {
    const folder = join(root, upkeep.name);
    const [live, synced] = [join(folder, 'live'), join(folder, 'synced')];
    await prepare(sqliteIn(live), upkeep);
    cpSync(live, synced, { recursive: true });
    const stores = sqliteIn(live)(upkeep.keys);
    const images: string[] = [];
    const unsynced = new Set<string>();
    let previous = { sql: '', file: '' };
    let isKept = false;
    // A power cut takes one file back to its last checkpoint or synced commit.
    const record = (sql: string, file: string): void => {
      if (
        previous.sql.includes('wal_checkpoint') ||
        (/^(?:COMMIT|VACUUM)/.test(previous.sql) && !unsynced.has(previous.file))
      ) {
        copyDatabase(live, synced, previous.file);
      }
      for (const lost of isKept && !/^(?:SELECT|BEGIN|PRAGMA \w+$)/.test(previous.sql)
        ? [null, 'log.db', 'snapshot.db']
        : []) {
        const image = join(folder, String(images.length));
        images.push(image);
        cpSync(live, image, { recursive: true });
        if (lost !== null) {
          copyDatabase(synced, image, lost);
        }
      }
      if (sql.startsWith('PRAGMA synchronous = ')) {
        unsynced[sql.endsWith('1') ? 'add' : 'delete'](file);
      }
      previous = { sql, file };
    };

    await watchStatements(
      (run, sql, file = '') => (record(sql, basename(file)), run()),
      async () => {
        await stores.log.open('n1');
        isKept = true;
        await upkeep.run(stores);
        await stores.log.close();
      },
    );

    for (const image of images) {
      await requireRecovery(sqliteIn(image), upkeep, () => folderShows(image, upkeep.canary));
      rmSync(image, { recursive: true });
    }
    expect(images.length).toBeGreaterThan(100);
  }, 600_000);
});

describeIf(hasProgram('mount') && checkCapability('permission to mount', await SmallDisks.areAllowed()))(
  'on a disk with any amount of free space',
  () => {
    const disks = new SmallDisks();
    const bytes = 100_000;

    afterAll(() => disks.unmount());

    it.each(upkeeps)(
      '$name loses nothing, and ends, is postponed or names the remedy',
      async (upkeep) => {
        const disk = join(root, `disk for ${upkeep.name}`);
        const folder = join(disk, 'data');
        await disks.mount(disk, 16);
        const outcomes = new Set<string>();
        for (let freeBytes = 0; freeBytes <= 25 * bytes; freeBytes += bytes / 2) {
          rmSync(folder, { recursive: true, force: true });
          await prepare(sqliteIn(folder), upkeep, bytes);
          const stores = sqliteIn(folder)(upkeep.keys);
          await stores.log.open('n1');
          await disks.fill(disk, freeBytes);

          const outcome = await upkeep.run(stores).then(
            () => (stores.log.protection?.hasRemnants === true ? stores.log.protection.remnants.join() : 'done'),
            (error: unknown) => (isFull(error) && upkeep.run === erase ? 'outage' : String(error)),
          );

          outcomes.add(outcome.includes('needs free space of twice') ? 'remedy' : outcome);
          await stores.log.close();
          await disks.free(disk);
          await requireRecovery(sqliteIn(folder), upkeep, () => folderShows(folder, upkeep.canary), bytes);
        }
        expect([...outcomes].sort()).toEqual(upkeep.run === erase ? ['done', 'outage', 'remedy'] : ['done', 'remedy']);
      },
      600_000,
    );
  },
);

describeWithPostgres('in Postgres', () => {
  let server: PostgresServer;

  beforeAll(async () => {
    server = await PostgresServer.start();
  });

  afterAll(() => server.stop());

  it.each(upkeeps)(
    '$name loses nothing if the sessions end after any change',
    async (upkeep) => {
      let changes = 0;
      for (let isInterrupted = true; isInterrupted; changes += 1) {
        const fixture = new PostgresDamageFixture(server);
        const start: Start = (keys) => fixture.start(keys);
        await prepare(start, upkeep);
        const stores = start(upkeep.keys);
        await stores.log.open('n1');
        let left = changes;
        const around = async (run: () => Promise<unknown>, sql: string) => {
          const result = await run();
          if (/^(?:COMMIT|VACUUM)/.test(sql) && (left -= 1) === -1) {
            await fixture.endSessions();
          }
          return result;
        };

        await watchStatements(around, () => upkeep.run(stores)).catch((error: unknown) => {
          if (!isOutage(error)) {
            throw error;
          }
        });

        isInterrupted = left < 0;
        await fixture.crash();
        await requireRecovery(start, upkeep, () => fixture.shows(upkeep.canary));
        await fixture.remove();
      }
      expect(changes).toBeGreaterThan(8);
    },
    600_000,
  );

  it('a session like that of pg_dump postpones the scrub, and neither writes nor the retry suffer', async () => {
    const fixture = new PostgresDamageFixture(server);
    const stores = await started(fixture.start());
    await fill(stores);
    const dump = await server.connect();
    try {
      await dump.query(`BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK ${fixture.schema}.log_batch IN ACCESS SHARE MODE`);
      await erase(stores);
      expect(stores.log.protection).toMatchObject({
        erasedIndex: eraseIndex,
        hasRemnants: true,
        remnants: [expect.stringMatching(/its log .* another session.* tries again by itself$/)],
      });
      await stores.log.write({
        reset: null,
        entries: [],
        hardState: { currentTerm: 2, votedFor: null, commitIndex: 9 },
      });
    } finally {
      await dump.end();
    }
    await erase(stores);
    expect([stores.log.protection?.hasRemnants, await fixture.shows('CANARY-OLD'), fixture.failures]).toEqual([
      false,
      false,
      [],
    ]);
    await fixture.remove();
  });
});
