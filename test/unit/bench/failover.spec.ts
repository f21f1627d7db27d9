import { expect, it } from '@jest/globals';
import { faults } from '../../../scripts/bench/failover/plan.js';
import type { Outcome } from '../../../scripts/bench/failover/plan.js';
import { missesOf, summaryOf } from '../../../scripts/bench/failover/summary.js';
import { Traffic } from '../../support/failover/traffic.js';

const good: Outcome = {
  calls: 100,
  failedCalls: 0,
  errors: [],
  slowestWriteMs: 200,
  latestEventMs: 300,
  missingEvents: 0,
  lostLocks: 0,
  lostRegistrations: 0,
  writableAfterMs: 100,
};

it('times are judged by their median, and losses in every run', () => {
  const slow = { ...good, slowestWriteMs: 900 };
  const fault = faults['leader-killed'];
  expect(missesOf([good, good, slow], fault)).toEqual([]);
  expect(missesOf([good, slow, slow], fault)).toEqual(['slowestWriteMs is 900, above 500']);
  expect(missesOf([good, good, { ...good, lostLocks: 1 }], fault)).toEqual(['lostLocks is 1, above 0']);
});

it('the delay of an event that never arrived is shown as a lower bound', () => {
  const stale = { ...good, latestEventMs: 14_000, missingEvents: 1 };
  expect(summaryOf([good, good, stale])['latest event']).toBe('0.30 (>14.00)');
  expect(summaryOf([good, stale, stale])['latest event']).toBe('>14.00 (>14.00)');
});

it('traffic continues while writes hang, and expects events only for acknowledged writes', async () => {
  const outcomes: (() => void)[] = [];
  const traffic = await new Promise<Traffic>((started) => {
    const put = (key: string): Promise<void> =>
      new Promise((resolve, reject) => {
        if (outcomes.push(key === 'traffic/2' ? reject.bind(null, new Error('refused')) : resolve) === 3) {
          started(running);
        }
      });
    const kept = Promise.resolve({ lock: false, registration: true });
    const running = new Traffic([{ arrivalsMs: new Map([['traffic/0', 0]]), put, kept: () => kept }], 1);
  });
  for (const settle of outcomes) {
    settle();
  }
  const expected = { calls: 3, failedCalls: 1, missingEvents: 1, lostLocks: 1, lostRegistrations: 0 };
  expect(await traffic.finish(0)).toMatchObject(expected);
});
