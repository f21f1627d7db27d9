import type { RecordableHistogram } from 'node:perf_hooks';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { at } from '../../../../src/shared/lib/assert.js';
import { EventLoopMonitor } from '../../../../src/platform/metrics/event-loop-monitor.js';
import { Metrics } from '../../../../src/platform/metrics/metrics.js';

const stallMs = 60;

let delays: RecordableHistogram;
let metrics: Metrics;
let monitor: EventLoopMonitor;

beforeEach(async () => {
  metrics = new Metrics();
  const report = jest.spyOn(metrics, 'reportEventLoopDelays');
  monitor = new EventLoopMonitor(metrics);
  [delays] = at(report.mock.calls, 0);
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

it('idle time counts as punctual intervals', async () => {
  delays.reset();
  const sinceMs = await idleSample();
  let elapsedMs = 0;
  while (elapsedMs < 500) {
    elapsedMs = (await idleSample()) - sinceMs;
  }
  expect((delays.count * delays.mean) / 1e6).toBeGreaterThan(elapsedMs / 2);
  expect(delays.min / 1e6).toBeCloseTo(10, 1);
});

function idleSample(): Promise<number> {
  return new Promise((resolve) => {
    monitor.onSample = (nowMs, isBusy) => {
      if (!isBusy) {
        resolve(nowMs);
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
