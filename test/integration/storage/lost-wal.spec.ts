import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { SqliteDamageFixture } from '../../support/storage/damage-fixture.js';
import { append, entries, entry, hardState, places, takeSnapshot } from '../../support/storage/samples.js';
import { watchDrivers, watchStatements } from '../../support/storage/watch-statements.js';

/** More writes than SQLite keeps beside the file: some of them are copied into it. */
const manyWrites = 160;

let fixture: SqliteDamageFixture;

beforeEach(() => {
  fixture = new SqliteDamageFixture();
});

afterEach(async () => {
  await fixture.remove();
});

/** A crash after as many writes of one entry each. */
async function crashAfter(count: number): Promise<void> {
  const { log } = fixture.start();
  await log.open('n1');
  for (let index = 1; index <= count; index += 1) {
    await log.write(append([entry(index)], hardState(1)));
  }
  await fixture.crash();
}

async function found(): Promise<[string, number]> {
  const { entries: read, identity } = await fixture.start().log.open('n1');
  return [places(read), identity.bootNumber];
}

/** What an earlier release does: it counts a start, and closes the database without a look at the mark. */
async function runEarlierRelease(): Promise<void> {
  await fixture.change('log', 'UPDATE node_identity SET boot_number = boot_number + 1, checksum = NULL');
}

function cutEnd(file: string): void {
  truncateSync(file, statSync(file).size - 100);
}

function damageMagic(file: string): void {
  writeFileSync(file, readFileSync(file).fill(0, 0, 1));
}

describe('a log whose write-ahead log is missing after a crash', () => {
  const remove = (file: string): void => {
    rmSync(file);
  };
  const empty = (file: string): void => {
    truncateSync(file);
  };
  const cutTo =
    (bytes: number) =>
    (file: string): void => {
      truncateSync(file, bytes);
    };
  const zero = (file: string): void => {
    writeFileSync(file, Buffer.alloc(statSync(file).size));
  };

  it.each([
    ['cut to one byte', 2, cutTo(1)],
    ['cut within its header', 2, cutTo(20)],
    ['cut after its header', 2, cutTo(32)],
    ['cut one byte before the end of its first frame', manyWrites, cutTo(32 + 24 + 4096 - 1)],
    ['allocated by a copy that wrote nothing', 2, zero],
    ['removed', 2, remove],
    ['emptied', 2, empty],
    ['removed after some of it was copied', manyWrites, remove],
  ])('is refused at each start where it was %s, and stays as it is', async (_how, count, lose) => {
    await crashAfter(count);
    lose(fixture.path('log.db-wal'));
    const before = await fixture.content();

    for (let start = 0; start < 2; start += 1) {
      const refusal = fixture.start().log.open('n1');
      await expect(refusal).rejects.toMatchObject({ code: 'CORRUPT' });
      await expect(refusal).rejects.toThrow(/log\.db-wal, which held its latest writes, is missing or empty/);
    }

    expect(await fixture.content()).toEqual(before);
  });

  it.each([
    ['has a wrong magic number', damageMagic],
    ['is cut within its header', cutTo(20)],
    ['is cut within its first frame', cutTo(2000)],
  ])('keeps every byte if it %s, and starts once the whole file is back', async (_how, damage) => {
    await crashAfter(2);
    const wal = fixture.path('log.db-wal');
    const whole = readFileSync(wal);
    damage(wal);
    const bytes = (): Buffer => Buffer.concat([readFileSync(fixture.path('log.db')), readFileSync(wal)]);
    const before = bytes();

    await expect(found()).rejects.toThrow(/which held its latest writes/);

    expect(bytes().equals(before)).toBe(true);
    writeFileSync(wal, whole);
    expect(await found()).toEqual(['1@1 2@1', 2]);
  });

  it('is refused too where an earlier release was there between two crashes, and wrote nothing into the file', async () => {
    await crashAfter(2);
    cpSync(fixture.path('log.db'), fixture.path('kept'));
    await runEarlierRelease();
    cpSync(fixture.path('kept'), fixture.path('log.db'));

    await expect(found()).rejects.toMatchObject({ code: 'CORRUPT' });
  });
});

describe('a log is whole', () => {
  const written = places(entries({ first: 1, last: manyWrites }));

  it('after a crash that left its write-ahead log', async () => {
    await crashAfter(manyWrites);

    expect(await found()).toEqual([written, 2]);
  });

  it('after a clean stop, which leaves none', async () => {
    await crashAfter(manyWrites);
    await found();
    await fixture.stop();

    expect(existsSync(fixture.path('log.db-wal'))).toBe(false);
    expect(await found()).toEqual([written, 3]);
  });

  it('where a tool of SQLite has looked at it after a crash, and copied all of it into the file', async () => {
    await crashAfter(manyWrites);
    await fixture.change('log', 'SELECT 1 FROM log_batch');

    expect(existsSync(fixture.path('log.db-wal'))).toBe(false);
    expect(await found()).toEqual([written, 2]);
  });

  it('after a crash while the first header of a new write-ahead log was written', async () => {
    await crashAfter(manyWrites);
    await found();
    await fixture.stop();
    writeFileSync(fixture.path('log.db-wal'), Buffer.alloc(20));

    expect(await found()).toEqual([written, 3]);
  });

  it('after a power cut that lost the first frame of a restarted write-ahead log', async () => {
    await crashAfter(manyWrites);
    await found();
    await fixture.crash();
    const wal = fixture.path('log.db-wal');
    writeFileSync(wal, readFileSync(wal).fill(0, 32));

    expect(await found()).toEqual([written, 3]);
  });

  it('after a power cut that tore a write which was never confirmed', async () => {
    await fixture.start().log.open('n1');
    await fixture.stop();
    const { log } = fixture.start();
    await log.open('n1');
    await log.write(append(entries({ first: 1, last: 3 }), hardState(1)));
    const reach = readFileSync(fixture.path('log.db-reach'));
    await log.write(append([entry(4)]));
    await fixture.crash();
    writeFileSync(fixture.path('log.db-reach'), reach);
    cutEnd(fixture.path('log.db-wal'));

    expect(await found()).toEqual(['1@1 2@1 3@1', 3]);
  });

  it.each<[string, (bytes: Buffer) => Buffer]>([
    ['empty', () => Buffer.alloc(0)],
    ['zeroed', (bytes) => bytes.fill(0)],
    ['changed to a later entry', (bytes) => bytes.fill(Buffer.from(Float64Array.of(9).buffer), 20, 28)],
  ])('if the record of its reach is %s', async (_how, damage) => {
    await crashAfter(4);
    writeFileSync(fixture.path('log.db-reach'), damage(readFileSync(fixture.path('log.db-reach'))));

    expect(await found()).toEqual(['1@1 2@1 3@1 4@1', 2]);
  });

  it('if it is new, beside the record of deleted data', async () => {
    await crashAfter(4);
    for (const name of readdirSync(fixture.dataDir).filter((each) => each !== 'log.db-reach')) {
      rmSync(fixture.path(name));
    }

    expect(await found()).toEqual(['', 1]);
  });
});

describe('a log whose write-ahead log has lost its end', () => {
  const flipBit = (file: string): void => {
    const bytes = readFileSync(file);
    bytes.writeUInt8(bytes.readUInt8(bytes.length - 100) ^ 1, bytes.length - 100);
    writeFileSync(file, bytes);
  };

  /** A crash after four entries of the cluster `c`. */
  async function crashInCluster(): Promise<string> {
    await fixture.start().log.open('n1');
    await fixture.stop();
    const { log } = fixture.start();
    await log.open('n1');
    await log.setClusterId('c');
    for (const each of entries({ first: 1, last: 4 })) {
      await log.write(append([each], hardState(1)));
    }
    await fixture.crash();
    return fixture.path('log.db-wal');
  }

  it.each([cutEnd, flipBit])('is refused at each start, until the whole file is back (%p)', async (damage) => {
    const wal = await crashInCluster();
    const whole = readFileSync(wal);
    damage(wal);
    const damaged = readFileSync(wal);

    for (let start = 0; start < 2; start += 1) {
      await expect(found()).rejects.toThrow(
        /ends at entry 3 of term 1, but had reached entry 4 .*--replace.*raftd recover/,
      );
    }

    const kept = readdirSync(fixture.dataDir).filter((name) => name.startsWith('log.db-wal.damaged-'));
    expect(kept.map((name) => readFileSync(fixture.path(name)).equals(damaged))).toEqual([true]);
    writeFileSync(wal, whole);
    expect(await found()).toEqual(['1@1 2@1 3@1 4@1', 3]);
  });

  it.each([
    ['a cut', cutEnd, /lacks 1 entry: a recovery gives up/],
    [
      'a copy of the databases alone',
      (wal: string) => {
        rmSync(wal);
        rmSync(fixture.path('log.db-reach'));
      },
      /lacks an unknown number of later entries: a recovery gives up/,
    ],
  ])('after %s is accepted by a recovery, and by a node only once that has finished', async (_how, damage, warning) => {
    damage(await crashInCluster());
    await fixture.start([], true).log.open('n1');
    await fixture.stop();
    expect(fixture.warnings.at(-1)).toMatch(warning);
    await expect(found()).rejects.toMatchObject({ code: 'CORRUPT' });

    const { log } = fixture.start([], true);
    await log.open('n1');
    await log.setClusterId('c.2-aa');
    await fixture.stop();

    expect((await fixture.start().log.open('n1')).identity.clusterId).toBe('c.2-aa');
  });
});

describe('a crash at any statement of a start or of a copy into the file', () => {
  let unwatch: () => void;

  beforeAll(() => {
    unwatch = watchDrivers();
  });

  afterAll(() => {
    unwatch();
  });

  it('is none to this release, nor after an earlier one was there', async () => {
    const copies: { readonly files: string; readonly count: number }[] = [];
    const { log } = fixture.start();
    let count = 0;
    const copy = (run: () => Promise<unknown>, sql: string): Promise<unknown> => {
      if (count > 0 && /user_version|wal_checkpoint|synchronous/.test(sql)) {
        copies.push({ files: `${fixture.dataDir}-${copies.length}`, count });
        cpSync(fixture.dataDir, copies.at(-1)?.files ?? '', { recursive: true });
      }
      return run();
    };
    await watchStatements(copy, async () => {
      await log.open('n1');
      for (let index = 1; index <= manyWrites; index += 1) {
        await log.write(append([entry(index)], hardState(1)));
        count = index;
      }
      await log.close();
    });
    await fixture.crash();

    expect(copies.length).toBeGreaterThan(4);
    for (const { files, count: atLeast } of copies) {
      for (const isRolledBack of [false, true]) {
        rmSync(fixture.dataDir, { recursive: true });
        cpSync(files, fixture.dataDir, { recursive: true });
        if (isRolledBack) {
          await runEarlierRelease();
        }
        const { entries: read } = await fixture.start().log.open('n1');
        expect(read.length).toBeGreaterThanOrEqual(atLeast);
        await fixture.stop();
      }
    }
  });
});

describe.each([
  ['missing', null],
  ['cut within its header', 20],
  ['cut within its first frame', 2000],
])('snapshots whose write-ahead log is %s after a crash', (_how, bytes) => {
  async function crashWithSnapshots(compactUpTo: number): Promise<void> {
    const { log, snapshots } = fixture.start();
    await log.open('n1');
    for (let index = 1; index <= 6; index += 1) {
      await log.write(append([entry(index)], hardState(1, index)));
    }
    await takeSnapshot(snapshots, 5);
    await log.compact(compactUpTo);
    await fixture.crash();
    const wal = fixture.path('snapshot.db-wal');
    if (bytes === null) {
      rmSync(wal);
    } else {
      truncateSync(wal, bytes);
    }
  }

  it('are refused where the log has freed what they held', async () => {
    await crashWithSnapshots(5);

    await expect(found()).rejects.toThrow(/the log begins after entry 5 and no intact snapshot holds what came before/);
  });

  it('are not missed where the log still has all of it', async () => {
    await crashWithSnapshots(0);

    expect(await found()).toEqual([places(entries({ first: 1, last: 6 })), 2]);
  });
});

describe.each(['log.db', 'snapshot.db'])('%s cut within its first page', (file) => {
  it.each([1, 20, 100, 2000])('to %i bytes is refused, and its write-ahead log is kept', async (bytes) => {
    await crashAfter(2);
    truncateSync(fixture.path(file), bytes);
    const wal = readFileSync(fixture.path(`${file}-wal`));

    await expect(found()).rejects.toMatchObject({ code: 'CORRUPT' });

    expect(readFileSync(fixture.path(`${file}-wal`)).equals(wal)).toBe(true);
  });
});

it.each([1, 20, 4096, 10_000])('log.db cut to %i bytes after a clean stop is refused', async (bytes) => {
  await crashAfter(2);
  await found();
  await fixture.stop();
  truncateSync(fixture.path('log.db'), bytes);

  await expect(found()).rejects.toMatchObject({ code: 'CORRUPT' });
  expect(statSync(fixture.path('log.db')).size).toBe(bytes);
});

it('a write-ahead log of the snapshots with a wrong magic number is kept under another name', async () => {
  await crashAfter(2);
  damageMagic(fixture.path('snapshot.db-wal'));
  const damaged = readFileSync(fixture.path('snapshot.db-wal'));

  await found();

  const kept = readdirSync(fixture.dataDir).filter((name) => name.startsWith('snapshot.db-wal.damaged-'));
  expect(kept.map((name) => readFileSync(fixture.path(name)).equals(damaged))).toEqual([true]);
});
