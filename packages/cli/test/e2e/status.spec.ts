import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';

const quota = { usedBytes: 0, limitBytes: 1024, limitedBy: null };
const responses = {
  '/cluster': { clusterId: 'c', leaderId: 'n1', failuresTolerated: 1, quota, members: [], alarms: [], changes: [] },
  '/cluster/warnings': { warnings: [], unchecked: [], storage: [] },
};

async function expectStatus(usedBytes: number | null, nowMs: () => number, out: unknown): Promise<void> {
  const node = { id: 'n1', phase: 'running', exclusion: null, failure: null };
  const status = { node, tokensRequired: true, storage: { usedBytes }, warnings: [] };
  const bodies = (): Record<string, unknown> => ({ ...responses, '/status': { ...status, time: new Date(nowMs()) } });
  await withServer(
    ({ url = '' }, response) => response.end(JSON.stringify(bodies()[url.replace(/\?.*/, '')])),
    async (endpoint) => {
      const run = await endOf(startIn(tmpdir(), ['status', '--endpoints', endpoint], {}));
      expect(run).toMatchObject({ code: 0, out });
    },
  );
}

it.each([
  [1, 'The cluster is healthy'],
  [null, 'the storage of n1 does not respond'],
])('if the storage reports a size of %j, the status says: %s', async (usedBytes, headline) => {
  await expectStatus(usedBytes, Date.now, expect.stringContaining(headline));
});

it('the status names a wrong clock that all members share', async () => {
  await expectStatus(1, () => 0, expect.stringMatching(/CLOCK_SKEW on n1: .*behind.*this machine/));
});
