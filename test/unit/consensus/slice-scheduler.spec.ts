import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { SliceScheduler } from '../../../src/consensus/loop/slice-scheduler.js';
import type { StepKind } from '../../../src/consensus/ports/scheduler.port.js';

let scheduler: SliceScheduler;
let workedMs: number;
/** Each step as its name, and how long the scheduler had rested before it. */
let steps: string[];

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
  workedMs = 0;
  steps = [];
  scheduler = new SliceScheduler({ nowMs: () => Date.now() + workedMs });
});

afterEach(() => {
  jest.useRealTimers();
});

/** Fake timers delay a nested `setImmediate` by a millisecond, so rests are rounded down to five. */
function step(name: string, ms = 0) {
  return () => {
    steps.push(`${name} ${Date.now() - (Date.now() % 5)}`);
    workedMs += ms;
  };
}

async function finish() {
  await jest.runAllTimersAsync();
  return steps;
}

test('steps run at once until a slice is spent, and again after its rest', async () => {
  expect([6, 6, 6].map((ms) => scheduler.tryRun(step('a', ms)))).toEqual([true, true, false]);
  await finish();
  expect(scheduler.tryRun(step('b'))).toBe(true);
});

test('the time of other work does not count', () => {
  scheduler.tryRun(step('a', 1));
  workedMs += 50;
  expect(scheduler.tryRun(step('b'))).toBe(true);
});

test.each([
  [9, 0],
  [20, 15],
  [900, 300],
])('a parse that takes %d ms in its promises delays a scan by a rest of %d ms', async (ms, restMs) => {
  scheduler.enqueue('parse', () => void Promise.resolve().then(step('parse', ms)));
  scheduler.enqueue('scan', step('scan'));
  expect(await finish()).toEqual(['parse 0', `scan ${restMs}`]);
});

test('queued steps stop at the end of a slice', async () => {
  scheduler.tryRun(step('first'));
  for (const name of ['a', 'b', 'c']) {
    scheduler.enqueue('scan', step(name, 5));
  }
  expect(await finish()).toEqual(['first 0', 'a 0', 'b 0', 'c 5']);
});

test('a long queue keeps its order, and kinds that have used equal time alternate', async () => {
  const order: unknown[] = [];
  const numbers = [...Array(200).keys()];
  for (const number of numbers) {
    scheduler.enqueue('scan', () => order.push(number));
  }
  scheduler.enqueue('parse', () => order.push('a'));
  scheduler.enqueue('parse', () => order.push('b'));
  expect(scheduler.tryRun(step('overtaking'))).toBe(false);
  await finish();
  expect(order).toEqual(['a', 0, 'b', ...numbers.slice(1)]);
});

/** Runs the queued steps. @returns The names of all steps since the last call, joined. */
async function finishNames() {
  return (await finish()).splice(0).join('').replace(/ \d+/g, '');
}

function enqueueMany(kind: StepKind, { count, ms }: { count: number; ms: number }) {
  for (let left = count; left > 0; left -= 1) {
    scheduler.enqueue(kind, step(kind.charAt(0), ms));
  }
}

test.each([
  ['parse', 'scan', 'psppppspppppspp'],
  ['scan', 'parse', 'pssssspssssspss'],
] as const)('short %s steps get as much time as long %s steps', async (short, long, order) => {
  enqueueMany(long, { count: 3, ms: 20 });
  enqueueMany(short, { count: 12, ms: 4 });
  expect(await finishNames()).toBe(order);
});

test.each([
  ['parse', 'scan', 'pspsps'],
  ['scan', 'parse', 'spspsp'],
] as const)('an idle %s queue saves no credit while %s steps run', async (idle, busy, order) => {
  enqueueMany(busy, { count: 50, ms: 20 });
  await finishNames();
  enqueueMany(busy, { count: 3, ms: 20 });
  enqueueMany(idle, { count: 3, ms: 20 });
  expect(await finishNames()).toBe(order);
});

test('a scan that ran at once counts towards the share of scans', async () => {
  scheduler.tryRun(step('s', 20));
  enqueueMany('scan', { count: 1, ms: 20 });
  enqueueMany('parse', { count: 6, ms: 4 });
  expect(await finishNames()).toBe('spppppsp');
});

test('a canceled step does not run', async () => {
  const canceled = step('canceled');
  scheduler.enqueue('scan', canceled);
  scheduler.enqueue('scan', step('kept'));
  scheduler.cancel('scan', canceled);
  expect(await finish()).toEqual(['kept 0']);
});

test.each([
  { ownMs: 2, othersMs: 0, restMs: 0 },
  { ownMs: 2, othersMs: 1, restMs: 5 },
  { ownMs: 2, othersMs: 6, restMs: 0 },
  { ownMs: 0, othersMs: 1, restMs: 0 },
  { ownMs: 50, othersMs: 1, restMs: 9 },
])(
  'background work of $ownMs ms rests $restMs ms after $othersMs ms of others',
  async ({ ownMs, othersMs, restMs }) => {
    const resumedMs: number[] = [];
    scheduler.pause(ownMs, () => resumedMs.push(Date.now()));
    workedMs += othersMs;
    expect(resumedMs).toEqual([]);
    await finish();
    expect(resumedMs).toEqual([restMs]);
  },
);
