import { afterAll, expect, it } from '@jest/globals';
import { runFreshSeed } from '../../tools/chaos/fresh-run.js';

const afterTest = new AbortController();

afterAll(() => {
  afterTest.abort();
});

it('the built packages keep one holder, all candidates and every period through faults and an outage', async () => {
  const shape = { workload: 'holders', storage: 'sqlite', clientCount: 6, seconds: 12 } as const;
  const result = await runFreshSeed(shape, afterTest.signal);
  expect(result.notes.get('applications')).toBe(3);
}, 900_000);
