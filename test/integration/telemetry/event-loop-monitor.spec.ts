import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { EventLoopMonitor } from '../../../src/metrics/event-loop-monitor.js';
import { Metrics } from '../../../src/metrics/metrics.js';

const stallMs = 60;

let metrics: Metrics;
let monitor: EventLoopMonitor;

beforeEach(async () => {
  metrics = new Metrics();
  monitor = new EventLoopMonitor(metrics);
  await sampleThatIs('idle');
  await metrics.render();
});

afterEach(() => {
  monitor.onApplicationShutdown();
});

it('a stall of an idle event loop shows in full in the next scrape', async () => {
  stall();
  expect(await lagMs('max')).toBeGreaterThanOrEqual(stallMs - 1);
});

it('the turn that ends an idle time is sampled at once', async () => {
  const samples: boolean[] = [];
  monitor.onSample = (_nowMs, isBusy) => samples.push(isBusy);
  stall();
  await new Promise(setImmediate);
  expect(samples[0]).toBe(true);
});

it('idle time counts as punctual intervals of 10 ms', async () => {
  stall();
  await sampleThatIs('busy');
  await sampleThatIs('idle');
  await sampleThatIs('idle');
  await sampleThatIs('idle');
  expect(await lagMs('p50')).toBeCloseTo(10, 1);
});

function sampleThatIs(kind: 'busy' | 'idle'): Promise<void> {
  return new Promise((resolve) => {
    monitor.onSample = (_nowMs, isBusy) => {
      if (isBusy === (kind === 'busy')) {
        resolve();
      }
    };
  });
}

function stall(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
}

async function lagMs(statistic: string): Promise<number> {
  const line = new RegExp(`^nodejs_eventloop_lag_${statistic}_seconds (.+)$`, 'm');
  return 1000 * Number(line.exec(await metrics.render())?.[1]);
}
