import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { z } from 'zod';
import { until } from '../../../../test/support/eventually.js';
import { RaftdbClient } from '../../src/index.js';
import type { WatchEvent } from '../../src/index.js';
import { ValidKeys } from '../../src/nestjs/config/valid-keys.js';
import { LiveConfig } from '../../src/nestjs/index.js';
import type { LiveConfigOptions, LiveDocumentOptions } from '../../src/nestjs/index.js';
import { systemRuntime } from '../../src/runtime.js';
import { untilAborted } from '../support/waiting.js';

type Values = Record<string, unknown>;

const numbers = z.record(z.string(), z.number());
const names = Array.from({ length: 2000 }, (_, index) => `k${index}`);

let folder: string;
let client: RaftdbClient;
let validatedKeys: number;

beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
  jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
  folder = mkdtempSync(join(tmpdir(), 'raftdb-bursts-'));
  validatedKeys = 0;
  // Validating a hundred keys takes one millisecond on the client's clock.
  const runtime = { ...systemRuntime, nowMs: () => Date.now() + validatedKeys / 100 };
  client = new RaftdbClient({ endpoints: '127.0.0.1:1', runtime });
});

afterEach(async () => {
  await client.close();
  jest.useRealTimers();
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function counting(value: unknown): Values {
  validatedKeys += Object.keys(value as Values).length;
  return numbers.parse(value);
}

/** A configuration whose watch delivers the stored keys and then each write. Resolves after the last one. */
function follow(
  options: LiveConfigOptions<Values> | LiveDocumentOptions<Values>,
  { stored, writes, intervalMs = 0 }: { stored: Values; writes: readonly Values[]; intervalMs?: number },
): Promise<LiveConfig<Values>> {
  const putsOf = (write: Values, modRevision: number) =>
    Object.entries(write).map(([key, value]) => ({
      type: 'put' as const,
      key,
      value: value as never,
      createRevision: 1,
      modRevision,
      version: 1,
    }));
  return new Promise((resolve) => {
    client.watch = async function* (watched): AsyncGenerator<WatchEvent<never>, void> {
      yield { type: 'present', revision: 1, items: putsOf(stored, 1) };
      await nextTurn();
      for (const [index, write] of writes.entries()) {
        yield { type: 'change', revision: index + 2, changes: putsOf(write, index + 2) };
        if (intervalMs > 0) {
          jest.advanceTimersByTime(intervalMs);
          await nextTurn();
        }
      }
      resolve(config);
      await untilAborted(watched?.signal ?? AbortSignal.abort());
    };
    const config = new LiveConfig(client, options, { values: stored, stored });
  });
}

/** A schema whose calls wait until it is released. */
function blocked(): { schema: (value: unknown) => Promise<Values>; release: () => void } {
  const gate = new AbortController();
  return {
    schema: (value) => untilAborted(gate.signal).then(() => numbers.parse(value)),
    release: gate.abort.bind(gate),
  };
}

function runUntil(holds: () => boolean): Promise<void> {
  return until(() => {
    jest.advanceTimersByTime(1000);
    return holds();
  });
}

const shapes = {
  valid: names.map((name) => ({ [name]: 1 })),
  'partly invalid': names.map((name, index) => ({ [name]: index % 10 === 0 ? 'bad' : 1 })),
  invalid: names.map((name) => ({ [name]: 'bad' })),
  repeated: names.map((_name, index) => ({ k0: index })),
};

it.each(
  Object.entries(shapes).flatMap(([shape, writes]) => [
    { shape, writes, intervalMs: 0, hasCopy: false },
    { shape, writes, intervalMs: 0, hasCopy: true },
    { shape, writes, intervalMs: 1, hasCopy: false },
  ]),
)(
  'validates a bounded number of keys for each $shape write, $intervalMs ms apart, with copyFile: $hasCopy',
  async ({ writes, intervalMs, hasCopy }) => {
    const stored = Object.fromEntries(names.map((name) => [name, 0]));
    const copyFile = hasCopy ? join(folder, 'copy.json') : undefined;
    const config = await follow(
      { prefix: '', schema: counting, copyFile },
      { stored, writes: [...writes, { last: 1 }], intervalMs },
    );
    const saved = (): Values =>
      copyFile === undefined
        ? config.values
        : (JSON.parse(readFileSync(copyFile, { encoding: 'utf8', flag: 'a+' }) || '{}') as Values);
    await runUntil(() => saved().last === 1);
    const valid = writes.filter((write) => !Object.values(write).includes('bad'));
    const expected: unknown = Object.assign({ ...stored, last: 1 }, ...valid);
    expect([config.values, saved()]).toEqual([expected, expected]);
    expect(config.status.withheldKeys ?? []).toHaveLength(writes.length - valid.length);
    expect(validatedKeys / writes.length).toBeLessThan(60);
  },
);

it('limits its search if the schema does not say what is invalid, and still takes the newest valid write', async () => {
  const schema = jest.fn((value: unknown) => {
    if (Object.values(value as Values).includes('bad')) {
      throw new Error('invalid');
    }
    return value;
  });
  const stored = new Map(names.slice(0, 1000).map((name) => [name, 'bad'])).set('last', 'good');
  const keys = new ValidKeys({ prefix: '', schema }, new Map(), {});
  await keys.update(
    stored,
    [...stored.keys()].map((key) => [key]),
  );
  expect(keys.values).toEqual({ last: 'good' });
  expect(schema.mock.calls.length).toBeLessThan(300);
});

it.each([
  ['keeps a valid value that an invalid one overwrites', [{ a: 1, b: 1 }, { b: 'bad' }], { a: 1, b: 1 }],
  [
    'shows no part of an invalid transaction',
    [...[1, 2, 3, 4, 5].map((a) => ({ a, b: a })), { b: 6, c: 'bad' }],
    { a: 3, b: 3 },
  ],
])('%s among the writes that wait for validation', async (_name, queued, expected) => {
  const { schema, release } = blocked();
  const config = await follow({ prefix: '', schema }, { stored: {}, writes: [{ first: 1 }, ...queued, { last: 1 }] });
  release();
  await runUntil(() => config.values.last === 1);
  expect(config.values).toEqual({ first: 1, ...expected, last: 1 });
});

it('takes the newest valid version of a document among those that wait', async () => {
  const { schema, release } = blocked();
  const writes = [1, 2, 'bad'].map((a) => ({ doc: { a } }));
  const config = await follow({ key: 'doc', schema }, { stored: { doc: {} }, writes });
  release();
  await runUntil(() => config.status.withheldKeys !== undefined);
  expect(config.values).toEqual({ a: 2 });
});

it('shows its lag in the status and the age, although events keep arriving', async () => {
  const { schema, release } = blocked();
  const config = await follow(
    { prefix: '', schema },
    { stored: {}, writes: [{ a: 1 }, { b: 1 }, { c: 1 }], intervalMs: 1000 },
  );
  expect([config.ageMs, config.status]).toMatchObject([3000, { state: 'retrying', inactiveMs: 3000 }]);
  release();
  await runUntil(() => config.values.c === 1);
  expect(config.status.error).toBeNull();
});

it('applies nothing and leaves no timer after a shutdown', async () => {
  const { schema, release } = blocked();
  const config = await follow({ prefix: '', schema }, { stored: {}, writes: [{ a: 1 }, { b: 1 }], intervalMs: 1000 });
  config.onApplicationShutdown();
  release();
  await nextTurn();
  expect([config.values, jest.getTimerCount()]).toEqual([{}, 0]);
});
