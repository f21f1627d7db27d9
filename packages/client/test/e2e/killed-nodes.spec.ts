import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { RaftdbClient } from '../../src/index.js';

const writers = 8;

let cluster: ProcessCluster;
let store: RaftdbClient;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
  store = new RaftdbClient({ endpoints: cluster.nodes.map(({ url }) => url), timeoutMs: 120_000 });
});

afterAll(async () => {
  await store.close();
  await cluster.destroy();
});

it('while nodes are killed, each write counts once, no change is missed, and a lock has one holder', async () => {
  let isOver = false;
  const acknowledged: string[] = [];
  const write = async (writer: number): Promise<void> => {
    for (let number = 0; !isOver; number += 1) {
      const key = `kills/${writer}/${number}`;
      await store.put(key, number);
      acknowledged.push(key);
    }
  };
  const seen: string[] = [];
  const ending = new AbortController();
  const begun = await store.put('before', 1);
  const watching = (async () => {
    for await (const event of store.watch({ prefixes: ['kills/'], since: begun.revision, signal: ending.signal })) {
      seen.push(...(event.type === 'change' ? event.changes.map(({ key }) => key) : [event.type]));
    }
  })().catch(() => undefined);
  let [inside, turns] = [0, 0];
  const overlaps: number[] = [];
  const takeTurns = async (): Promise<void> => {
    while (!isOver) {
      await store.lock('locks/kills', { ttl: '2m' }, async (held) => {
        inside += 1;
        overlaps.push(inside);
        await held.txn({ then: [{ op: 'put', key: 'turns', value: (turns += 1) }] });
        inside -= 1;
      });
    }
  };
  const work = [
    ...Array.from({ length: writers }, (_, writer) => write(writer)),
    takeTurns(),
    takeTurns(),
    takeTurns(),
  ];
  for (const node of cluster.nodes) {
    await node.stop('SIGKILL');
    node.start();
    await node.ready();
    const before = acknowledged.length;
    while (acknowledged.length < before + writers) {
      await store.get('before');
    }
  }
  isOver = true;
  await Promise.all(work);

  const found: string[] = [];
  for await (const { key, version } of store.list('kills/', { level: 'consistent', keysOnly: true })) {
    expect([key, version]).toEqual([key, 1]);
    found.push(key);
  }
  expect(found.sort()).toEqual([...acknowledged].sort());
  const last = await store.put('kills/last', 1);
  while (!seen.includes('kills/last')) {
    await store.get('kills/last', { minRevision: last.revision });
  }
  ending.abort();
  await watching;
  expect([...seen].sort()).toEqual([...acknowledged, 'kills/last'].sort());
  expect(new Set(overlaps)).toEqual(new Set([1]));
  expect(await store.get('turns')).toBe(turns);
});
