import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { EventLoopMonitor } from '../../../src/metrics/event-loop-monitor.js';
import { Metrics } from '../../../src/metrics/metrics.js';

const stallMs = 60;

let metrics: Metrics;
let monitor: EventLoopMonitor;

beforeEach(async () => {
  metrics = new Metrics();
  monitor = new EventLoopMonitor(metrics);
  await metrics.render();
  await idleSample();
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
  await metrics.render();
  for (let sample = 0; sample < 2; sample += 1) {
    await idleSample();
  }
  stall();
  expect(await lagMs('p90')).toBeLessThan(stallMs / 2);
});

function idleSample(): Promise<void> {
  return new Promise((resolve) => {
    monitor.onSample = (_nowMs, isBusy) => {
      if (!isBusy) {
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
