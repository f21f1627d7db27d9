import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { RaftdbClient } from '../../src/index.js';
import { outcomeAfter, problem, silence, useVirtualTime } from '../support/scripted-client.js';
import { clientOf, written } from '../support/scripted-cluster.js';
import type { Respond } from '../support/scripted-cluster.js';
import { pause } from '../support/waiting.js';

beforeEach(useVirtualTime);
afterEach(() => {
  jest.useRealTimers();
});

const downUntil =
  (ms: number, then: Respond = () => Response.json(written)): Respond =>
  (request) =>
    request.atMs < ms ? problem(503, 'STARTING') : then(request);

/** Thirty puts, five a second. */
const trickle = (client: RaftdbClient) =>
  Promise.allSettled(Array.from({ length: 30 }, (_, n) => pause(200 * n).then(() => client.put(`k${n}`, 1))));

it.each(['a', 'a,b,c'])('makes few attempts at %s, and fails each call with the refusal', async (endpoints) => {
  const { client, to } = clientOf(downUntil(Infinity), { endpoints });
  const failure = { reason: { code: 'STARTING', mayHaveHappened: false } };
  expect(await outcomeAfter(20_801, trickle(client))).toMatchObject(Array(30).fill(failure));
  expect(to('/').length).toBeLessThan(100);
  expect(jest.getTimerCount()).toBe(0);
});

it('completes all calls within half a second of the end of an outage', async () => {
  const { client } = clientOf(downUntil(10_000));
  expect(await outcomeAfter(10_500, trickle(client))).toMatchObject(Array(30).fill({ value: written }));
});

it('does not hold calls back behind retries that stay silent', async () => {
  const { client, to } = clientOf(downUntil(10_000, silence), { attemptMs: 6000 });
  await outcomeAfter(11_500, trickle(client));
  expect(to('/').filter(({ atMs }) => atMs >= 10_000)).toHaveLength(30);
});

it('takes a stale read to the last node at once while writes wait for a quorum', async () => {
  const { client } = clientOf(({ node, method }) => {
    if (node !== 'c') {
      return problem(503, 'STARTING');
    }
    return method === 'GET' ? Response.json({ k: 1 }) : problem(503, 'NO_LEADER');
  });
  void trickle(client);
  for (const ms of [3000, 3200, 3400]) {
    await jest.advanceTimersByTimeAsync(ms);
    expect(await outcomeAfter(1, client.get('k', { level: 'stale' }))).toBe(1);
  }
});

it('keeps a call with a long timeout waiting while newer calls take all turns', async () => {
  const { client } = clientOf(downUntil(600_000));
  const others = setInterval(() => void client.get('other').catch(() => undefined), 400);
  expect(await outcomeAfter(601_000, client.put('k', 1, { timeoutMs: 3_600_000 }))).toEqual(written);
  clearInterval(others);
});

it('ends the waiting calls when the client closes', async () => {
  const { client } = clientOf(downUntil(Infinity));
  const puts = trickle(client);
  await outcomeAfter(7000, puts);
  await client.close();
  expect(await outcomeAfter(0, puts)).toMatchObject(Array(30).fill({ reason: { code: 'SHUTTING_DOWN' } }));
  expect(jest.getTimerCount()).toBe(0);
});
