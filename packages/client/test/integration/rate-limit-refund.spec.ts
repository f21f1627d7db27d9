import { runInThisContext } from 'node:vm';
import { expect, it } from '@jest/globals';
import { blocksOf } from '../../../../test/support/documented-commands.js';
import type { RaftdbClient } from '../../src/index.js';
import { server, store, useTestStore } from '../support/test-store.js';

useTestStore();

const key = 'rates/a';
const [recipe] = blocksOf('docs/guides/patterns.md', { language: 'js', heading: 'A rate limit' });
const refund = runInThisContext(`async (store, key, revision) => { ${String(recipe)} }`) as (
  store: RaftdbClient,
  key: string,
  revision: number,
) => Promise<void>;

const call = async () => (await store.increment(key, { max: 5, ttl: '1h' })).revision;

it("the guide's refund counts only in the window of its call", async () => {
  const [first, second, third] = [await call(), await call(), await call()];
  await refund(store, key, first);
  expect(await store.getItem(key)).toMatchObject({ value: 2, remainingMs: expect.any(Number) });

  await server.skip(2 * 3_600_000);
  await refund(store, key, second);
  expect(await store.get(key)).toBeUndefined();

  await call();
  await refund(store, key, third);
  expect(await store.get(key)).toBe(1);
});
