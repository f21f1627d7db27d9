import { beforeEach, expect, it } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { unprotected } from './ports/log-store.port.js';
import type { Protection } from './ports/log-store.port.js';
import { StoragePurger } from './storage-purger.js';

let nowMs: number;
let purgedAtMs: number[];
let purge: (index: number) => Protection;
let replica: { node: { loop: { purgeIndex: number } } | null };
let purger: StoragePurger;

beforeEach(() => {
  Logger.overrideLogger(false);
  nowMs = 0;
  purgedAtMs = [];
  replica = { node: { loop: { purgeIndex: 7 } } };
  const log = {
    protection: unprotected,
    purge(index: number) {
      purgedAtMs.push(nowMs);
      return Promise.resolve().then(() => (log.protection = purge(index)));
    },
  };
  const parts = [replica, log, { nowMs: () => nowMs }] as unknown as ConstructorParameters<typeof StoragePurger>;
  purger = new StoragePurger(...parts);
});

async function runFor(seconds: number): Promise<void> {
  for (const endMs = nowMs + 1000 * seconds; nowMs < endMs; nowMs += 1000) {
    await purger.run(new AbortController().signal);
  }
}

function failWith(code: string, isOutage = false): never {
  throw Object.assign(new Error(code), { code, isOutage });
}

it('purges once for each erase', async () => {
  purge = (erasedIndex) => ({ ...unprotected, erasedIndex });
  await runFor(100);
  replica.node = { loop: { purgeIndex: 9 } };
  await runFor(100);
  expect(purgedAtMs).toEqual([0, 100_000]);
});

it('repeats a purge until it leaves no remnants', async () => {
  purge = (erasedIndex) => ({
    ...unprotected,
    erasedIndex,
    remnants: purgedAtMs.length < 3 ? ['a table is busy'] : [],
  });
  await runFor(120);
  expect(purgedAtMs).toHaveLength(3);
});

it('repeats a purge that meets an outage, with growing pauses', async () => {
  purge = () => failWith('FULL', true);
  await runFor(120);
  expect(purgedAtMs.length).toBeGreaterThan(4);
  expect(purgedAtMs.length).toBeLessThan(20);
});

it('fails the node on another error, unless a reload has closed the tables', async () => {
  purge = () => failWith('IO');
  await expect(runFor(1)).rejects.toThrow('IO');
  purge = () => {
    replica.node = null;
    return failWith('CLOSED');
  };
  await expect(runFor(1)).resolves.toBeUndefined();
  expect(purgedAtMs).toHaveLength(2);
});
