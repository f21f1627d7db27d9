import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { LeasePage, LockPage } from '../../../../src/shared/protocol/answers.js';
import { encodeText } from '../../../../src/shared/lib/bytes.js';
import { encodeCommand, keysPerLeaseMax } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import { VersionedMap } from '../../../../src/state-machine/keyspace/records/versioned-map.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

const value = encodeText('1');
const numbers = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

let node: TokenNode;

beforeEach(async () => {
  node = await TokenNode.start();
});

afterEach(async () => {
  jest.restoreAllMocks();
  await node.http.close();
});

/** Bypasses the log, so that the node neither expires leases nor frees records afterwards. */
function apply(command: Command, timeMs = 0): void {
  const data = encodeCommand({ command, idempotency: null, actor: { tokenId: 'root', tokenName: 'root' } });
  node.http.store.apply({ index: 1, timeMs, data });
}

async function pagesOf<Page extends { readonly next: string | null }>(path: string, query = ''): Promise<Page[]> {
  const page = (await node.send('GET', path + query, bearer(node.root))).json<Page>();
  return page.next === null ? [page] : [page, ...(await pagesOf<Page>(path, `?after=${page.next}`))];
}

test('a page of leases ends early only while a deleted prefix makes counting their keys slow', async () => {
  const reclaim = jest.spyOn(VersionedMap.prototype, 'reclaim').mockReturnValue(false);
  const keyCounts = async (): Promise<unknown> =>
    (await pagesOf<LeasePage>('/lease')).map(({ leases }) => leases.map(({ keyCount }) => keyCount));
  for (const lease of numbers(3)) {
    apply({ kind: 'lease', step: 'grant', id: lease, ttlMs: 3_600_000 });
    const entries = numbers(keysPerLeaseMax).map((number) => ({ key: `${lease}/${number}`, value }));
    apply({ kind: 'put', entries, condition: null, lifetime: { lease } });
  }
  apply({ kind: 'deletePrefix', prefix: '3/' });
  expect(await keyCounts()).toEqual([[10_000], [10_000], [0]]);
  reclaim.mockRestore();
  numbers(10).forEach(() => node.http.store.reclaim());
  expect(await keyCounts()).toEqual([[10_000, 10_000, 0]]);
});

test('a page of locks ends after 2,000 whose time is over', async () => {
  const { timeMs } = node.http.store.peek();
  const acquire = (name: string, lease: number, ttlMs: number): void => {
    apply({ kind: 'lock', step: 'acquire', name, lease, ttlMs, value, waits: false, asker: 0 });
  };
  numbers(2100).forEach((lease) => {
    acquire(`b/${lease}`, lease, 1000);
  });
  acquire('a', 9001, 3_600_000);
  acquire('c', 9002, 3_600_000);
  apply({ kind: 'delete', key: 'none', condition: null }, timeMs + 1000);
  const pages = await pagesOf<LockPage>('/lock');
  expect(pages.map(({ locks }) => locks.map(({ name }) => name))).toEqual([['a'], ['c']]);
});
