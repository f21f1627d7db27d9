import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';

const quota = { usedBytes: 0, limitBytes: 1024, limitedBy: null };
const responses = {
  '/cluster': { clusterId: 'c', leaderId: 'n1', failuresTolerated: 1, quota, members: [], alarms: [], changes: [] },
  '/cluster/warnings': { warnings: [], unchecked: [], storage: [] },
};

interface Facts {
  readonly usedBytes?: number | null;
  readonly nowMs?: () => number;
  readonly level?: number;
}

async function expectStatus({ usedBytes = 1, nowMs = Date.now, level = 9 }: Facts, out: unknown): Promise<void> {
  const node = { id: 'n1', phase: 'running', exclusion: null, failure: null };
  const status = { node, tokensRequired: true, storage: { usedBytes }, warnings: [] };
  const bodies = (): Record<string, unknown> => ({
    ...responses,
    '/cluster': { ...responses['/cluster'], level },
    '/status': { ...status, time: new Date(nowMs()) },
  });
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
  await expectStatus({ usedBytes }, expect.stringContaining(headline));
});

it('the status names a wrong clock that all members share', async () => {
  await expectStatus({ nowMs: () => 0 }, expect.stringMatching(/CLOCK_SKEW on n1: .*behind.*this machine/));
});

it('the status does not call a cluster below the minimum level healthy', async () => {
  await expectStatus({ level: 7 }, expect.stringMatching(/^The cluster is at level 7.*raftctl level raise/));
});
