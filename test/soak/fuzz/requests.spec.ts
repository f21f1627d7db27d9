import { expect, test } from '@jest/globals';
import { withLittleStack } from '../../tools/fuzz/little-stack.js';
import { generatedOperations } from '../../tools/fuzz/requests.js';
import { defaultSettings } from '../../tools/fuzz/seeded-http.js';
import { forSeeds, fuzzTimeoutMs, isDefaultRun } from '../../tools/fuzz/seeds.js';
import { Session } from '../../tools/fuzz/session.js';

test(
  'every admitted request is applied alike with little stack and after a snapshot, and none gets a 500',
  async () => {
    // A single node has no membership to change.
    const unreached = new Set(generatedOperations.filter((operation) => !/ \/(cluster\/|join)/.test(operation)));
    await forSeeds('requests', 10, async (seed) => {
      // Lower size limits are reached in a fraction of the time.
      const session = await (seed % 5 === 0
        ? Session.run(seed, 150, defaultSettings())
        : Session.run(seed, 400, { valueBytesMax: 4096, bodyBytesMax: 64 * 1024 }));
      session.succeeded.forEach((operation) => unreached.delete(operation));
    });
    expect(isDefaultRun ? [...unreached] : []).toEqual([]);
  },
  fuzzTimeoutMs,
);

test('a call that fits on the ordinary stack overflows the little one', () => {
  const call = (): number => Math.max(...Array<number>(20_000).fill(1));
  expect(call()).toBe(1);
  expect(() => withLittleStack(call)).toThrow('Maximum call stack size exceeded');
});
