import { beforeEach, expect, it } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { unprotected } from './ports/log-store.port.js';
import type { Protection } from './ports/log-store.port.js';
import { StoragePurger } from './storage-purger.js';

let nowMs: number;
let purgedAtMs: number[];
let scrubbedAtMs: number[];
let purge: (index: number) => Protection;
let mayScrub: boolean;
/** @returns How long the turn has taken. */
let scrub: () => number | null;
let state: { erasedIndex: number };
let log: { protection: Protection; purge: (index: number) => Promise<boolean> };
let replica: { node: object | null };
let purger: StoragePurger;

const scrubbed = () => (log.protection = { ...log.protection, hasRemnants: false });

beforeEach(() => {
  Logger.overrideLogger(false);
  [nowMs, purgedAtMs, scrubbedAtMs, mayScrub] = [0, [], [], true];
  purge = (erasedIndex) => ({ ...unprotected, erasedIndex, hasRemnants: true });
  scrub = () => (scrubbed(), 0);
  state = { erasedIndex: 7 };
  replica = { node: { core: { state: { configuration: { members: ['a', 'b', 'c'] } } } } };
  log = {
    protection: unprotected,
    async purge(index) {
      purgedAtMs.push(nowMs);
      log.protection = await Promise.resolve(index).then(purge);
      return mayScrub && log.protection.hasRemnants;
    },
  };
  const steps = { awaitPurgePoint: () => undefined, scrub: () => (scrubbedAtMs.push(nowMs), scrub()) };
  const parts = [replica, log, state, steps, { nowMs: () => nowMs }];
  purger = new StoragePurger(...(parts as unknown as ConstructorParameters<typeof StoragePurger>));
});

async function runFor(seconds: number, erasesPerSecond = 0): Promise<void> {
  for (const endMs = nowMs + 1000 * seconds; nowMs < endMs; nowMs += 1000) {
    state.erasedIndex += erasesPerSecond;
    await purger.run(new AbortController().signal);
  }
}

function failWith(code: string, isOutage = false): never {
  throw Object.assign(new Error(code), { code, isOutage });
}

it('purges and scrubs once for each erase', async () => {
  await runFor(100);
  state.erasedIndex = 9;
  await runFor(100);
  expect([purgedAtMs, scrubbedAtMs]).toEqual(Array(2).fill([0, 100_000]));
});

it.each([1, 100])('serves %d erases a second with the same few rounds, and finishes the last', async (rate) => {
  await runFor(25, rate);
  await runFor(100);
  expect(scrubbedAtMs).toEqual([0, 10_000, 20_000, 30_000]);
  expect(log.protection).toMatchObject({ erasedIndex: state.erasedIndex, hasRemnants: false });
});

it('rests so long that all members are in service for most of the time', async () => {
  const turnMs = 20_000;
  scrub = () => ((nowMs += turnMs), scrubbed(), turnMs);
  await runFor(2000, 1);
  expect(scrubbedAtMs.length).toBeGreaterThan(5);
  expect(3 * scrubbedAtMs.length * turnMs).toBeLessThan(nowMs / 2);
});

it('takes no turn while older transactions are open, and lets no later erase make it wait for newer ones', async () => {
  mayScrub = false;
  await runFor(100, 1);
  expect([scrubbedAtMs, log.protection.erasedIndex]).toEqual([[], 8]);
  mayScrub = true;
  await runFor(100);
  expect(log.protection).toMatchObject({ erasedIndex: state.erasedIndex, hasRemnants: false });
});

it('takes ever fewer turns for a scrub that fails in each', async () => {
  scrub = () => 0;
  await runFor(3600);
  expect(scrubbedAtMs.length).toBeGreaterThan(5);
  expect(scrubbedAtMs.length).toBeLessThan(20);
});

it('repeats a purge until it leaves no remnants', async () => {
  purge = (erasedIndex) => ({
    ...unprotected,
    erasedIndex,
    remnants: purgedAtMs.length < 3 ? ['data are set aside'] : [],
  });
  await runFor(120);
  expect([purgedAtMs.length, scrubbedAtMs]).toEqual([3, []]);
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
