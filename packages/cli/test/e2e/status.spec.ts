import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';

const cluster = { clusterId: 'c', leaderId: 'n1', failuresTolerated: 1, members: [], alarms: [], changes: [] };

it.each([
  [1, 'The cluster is healthy'],
  [null, 'the storage of n1 does not respond'],
])('if the storage reports a size of %j, the status says: %s', async (usedBytes, headline) => {
  const status = { node: { id: 'n1', phase: 'running' }, tokensRequired: true, storage: { usedBytes } };
  await withServer(
    ({ url = '' }, response) => response.end(JSON.stringify(url.startsWith('/status') ? status : cluster)),
    async (endpoint) => {
      const run = await endOf(startIn(tmpdir(), ['status', '--endpoints', endpoint], {}));
      expect(run).toMatchObject({ code: 0, out: expect.stringContaining(headline) });
    },
  );
});

it('the status names a wrong clock that all members share', async () => {
  const time = new Date(0).toISOString();
  const status = { node: { id: 'n1', phase: 'running' }, tokensRequired: true, storage: { usedBytes: 1 }, time };
  await withServer(
    (_request, response) => response.end(JSON.stringify({ ...status, ...cluster, warnings: [], unchecked: [] })),
    async (endpoint) => {
      const run = await endOf(startIn(tmpdir(), ['status', '--endpoints', endpoint], {}));
      expect(run).toMatchObject({ code: 0, out: expect.stringMatching(/CLOCK_SKEW on n1: .*behind.*this machine/) });
    },
  );
});
