import assert from 'node:assert/strict';
import { expect, test } from '@jest/globals';
import { searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';
import type { Figures, Slowness } from '../../tools/system-simulation/slow-cluster.js';

/** A client's calls take twice as many round trips at a follower as at the leader, so runs differ by chance. */
const callsPartMin = 0.9;

/** Of all six clients in a minute. */
const extraConnectionsMax = 48;

const cases = [{ diskMs: 300 }, { diskMs: 800 }, { roundTripMs: 300 }].flatMap((delay) =>
  [false, true].flatMap((isSudden) => [false, true].map((isBalanced) => ({ ...delay, isSudden, isBalanced }))),
);

const worker = workerOfSpec();

test.each(cases)(
  'a slow cluster is not taken for a failed one: %j',
  async (slowness) => {
    // An explicit `attemptMs` switches the probes off.
    const baseline = await measure({ ...slowness, attemptMs: 6000 });
    const figures = await measure(slowness);
    expect(baseline.probes).toBe(0);
    expect(figures.probes).toBeGreaterThan(0);
    expect(figures).toMatchObject({
      failedCalls: 0,
      elections: 0,
      watchReconnects: 0,
      abandonedAttempts: 0,
      expiredKeys: 0,
    });
    expect(figures.calls).toBeGreaterThan(callsPartMin * baseline.calls);
    expect(figures.connections).toBeLessThanOrEqual(baseline.connections + extraConnectionsMax);
  },
  searchTimeoutMs,
);

// Every probe then reports a failed member, so a client at one address may repeat a request that is only slow.
test.each(['kill', 'powerLoss'] as const)(
  'a slow cluster behind a load balancer keeps serving after it has lost a follower by %s',
  async (lostFollower) => {
    const slowness = { diskMs: 800, isSudden: true, isBalanced: true, lostFollower };
    const baseline = await measure({ ...slowness, attemptMs: 6000 });
    const figures = await measure(slowness);
    expect(figures).toMatchObject({ failedCalls: 0, elections: 0, watchReconnects: 0, expiredKeys: 0 });
    expect(figures.calls).toBeGreaterThan(callsPartMin * baseline.calls);
  },
  searchTimeoutMs,
);

async function measure(slowness: Slowness): Promise<Figures> {
  const { violations, figures } = await worker.run({ seed: 1, workload: 'failover', slowness });
  expect(violations).toEqual([]);
  assert(figures !== undefined);
  return figures;
}
