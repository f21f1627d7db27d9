import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { outcomeAfter, problem, scriptedClient, useVirtualTime } from '../support/scripted-client.js';
import { pause } from '../support/waiting.js';

beforeEach(useVirtualTime);
afterEach(() => {
  jest.useRealTimers();
});

it.each([
  [[1, 3500], { value: 2 }],
  [[1, 9000], { value: 2 }],
  [[5000, 1], { value: 2 }],
  [[1, 11_000], { code: 'CONDITION_FAILED', mayHaveHappened: false }],
  [[4000, 4000], { code: 'CONDITION_FAILED', mayHaveHappened: false }],
])('after a conflict whose read and write took %j ms, an update ends with %j', async (times, outcome) => {
  const { client } = scriptedClient(
    async (_request, number) => {
      await pause(times[number - 1] ?? 1);
      return number === 2 ? problem(412, 'CONDITION_FAILED') : Response.json({ key: 'k', value: 1, modRevision: 1 });
    },
    { attemptMs: 15_000 },
  );
  expect(
    await outcomeAfter(
      15_000,
      client.update<number>('k', (count = 0) => count + 1),
    ),
  ).toMatchObject(outcome);
});
