import { expect, test } from '@jest/globals';
import { KnownData } from '../../../scripts/bench/limits/known-data.js';
import type { Item } from '../../../scripts/bench/limits/known-data.js';
import { ownGroup } from '../../../scripts/bench/limits/memory-groups.js';

test('the check of the data notices lost, outdated, repeated and unacknowledged keys', async () => {
  const data = new KnownData(100);
  const page = (batch: number, generation: number): Item[] =>
    Object.entries(JSON.parse(data.bodyOf(batch, generation)) as Record<string, string>).map(([key, value]) => ({
      key,
      value,
    }));
  data.generations.set(0, 1).set(2, 2);
  await data.verify([page(0, 1), page(2, 2)]);
  for (const wrong of [page(2, 2).slice(1), page(2, 1), page(0, 1), page(1, 1)]) {
    await expect(data.verify([page(0, 1), wrong])).rejects.toThrow('acknowledged');
  }
});

test.each([
  ['4:memory:/jobs/7\n0::/\n', '/sys/fs/cgroup/memory/jobs/7', 1],
  ['0::/user.slice/run.scope\n', '/sys/fs/cgroup/user.slice/run.scope', 2],
])('the own memory cgroup is found in %j', (text, folder, version) => {
  expect(ownGroup(text)).toEqual({ folder, version });
});
