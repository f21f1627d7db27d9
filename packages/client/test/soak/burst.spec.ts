import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { printReplay } from '../../../../test/support/replay.js';
import { RaftdbClient } from '../../src/index.js';

let cluster: ProcessCluster;

beforeAll(async () => {
  printReplay('npm run test:only -- packages/client/test/soak/burst.spec.ts');
  cluster = await ProcessCluster.start(3);
});

afterAll(() => cluster.destroy());

// e2e/connections.spec.ts shows that the client does not queue a renewal. Here the nodes must also serve it in real time.
it.each([
  ['requests', false],
  ['batches', true],
])('keeps a lock of ten seconds during a burst in %s', async (name, batching) => {
  const store = new RaftdbClient({ endpoints: cluster.nodes.map(({ url }) => url), timeoutMs: 240_000, batching });
  await store.lock('locks/burst', { ttl: '10s' }, ({ signal }) =>
    Promise.all(Array.from({ length: 10_000 }, (_, index) => store.put(`${name}/${index}`, index, { signal }))),
  );
  expect(await store.count(`${name}/`)).toBe(10_000);
  await store.close();
});
