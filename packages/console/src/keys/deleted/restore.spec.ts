import { expect, it } from '@jest/globals';
import { RaftdbError } from 'raftdb-client';
import type { Transaction } from 'raftdb-client';
import { PartialRestoreError, restoreKeys } from './restore.js';

/** A store whose history has lost the deletions as soon as it is written to. */
class Store {
  readonly deletions;
  readonly steps: string[][] = [];
  readonly reads = { single: 0, pages: 0 };
  /** Unknown in the past. */
  readonly erased = new Set<string>();
  stepsMax = Infinity;
  afterRead = (): void => undefined;

  constructor(
    count: number,
    private readonly valueBytes = 1,
  ) {
    const keys = Array.from({ length: count }, (_, index) => `f/${1000 + index}`);
    this.deletions = keys.map((key) => ({ key, revision: 9, time: null, token: null }));
  }

  restore(): Promise<number> {
    const client = {
      getItem: async (key: string) => Promise.resolve(this.read('single', [key])[0]),
      page: async (_: string, { after = '' }) => {
        const keys = ['f/0999', ...this.deletions.map(({ key }) => key)].filter((key) => key > after).slice(0, 200);
        return Promise.resolve({ items: this.read('pages', keys), next: keys[199] ?? null });
      },
      request: () =>
        Promise.resolve({ deletions: this.deletions.filter(({ key }) => !this.erased.has(key)), next: null }),
      txn: ({ then = [] }: Transaction) => {
        const succeeded = this.steps.length < this.stepsMax;
        this.steps.push(then.map((operation) => ('key' in operation ? operation.key : '')));
        return Promise.resolve({ succeeded });
      },
    };
    const place = { kind: 'folder', name: 'f/' } as const;
    return restoreKeys(client as never, this.deletions, {
      place,
      signal: new AbortController().signal,
      report: this.afterRead,
    });
  }

  private read(kind: 'single' | 'pages', keys: string[]) {
    this.reads[kind] += 1;
    if (this.steps.length > 0 || keys.some((key) => this.erased.has(key))) {
      throw new RaftdbError('', { code: 'REVISION_GONE', status: 410 });
    }
    return keys.map((key) => ({ key, value: 'x'.repeat(this.valueBytes) }));
  }
}

it.each([
  [128, 1, [128]],
  [300, 1, [128, 128, 44]],
  [3, 400_000, [2, 1]],
  [2, 1_200_000, [1, 1]],
])('reads all of %i keys of %i bytes, and then writes them in steps of %j', async (count, bytes, steps) => {
  const store = new Store(count, bytes);
  expect(await store.restore()).toBe(count);
  expect(store.steps.map(({ length }) => length)).toEqual(steps);
});

it('reads the keys of a large deletion by pages', async () => {
  const store = new Store(500);
  await store.restore();
  expect(store.reads).toEqual({ single: 0, pages: 3 });
});

it('skips a key that was erased before its value was read', async () => {
  const store = new Store(300);
  store.erased.add('f/1007');
  expect(await store.restore()).toBe(299);
  expect(store.steps.flat()).not.toContain('f/1007');
});

it('skips a key that was erased after its value was read', async () => {
  const store = new Store(3);
  store.afterRead = () => store.erased.add('f/1001');
  await store.restore();
  expect(store.steps).toEqual([['f/1000', 'f/1002']]);
});

it('stops at a key that exists again, and says how far it came', async () => {
  const store = new Store(300);
  store.stepsMax = 1;
  const restoring = store.restore();
  await expect(restoring).rejects.toThrow(PartialRestoreError);
  await expect(restoring).rejects.toThrow('after 128 of 300 keys');
  expect(store.steps).toHaveLength(2);
});
