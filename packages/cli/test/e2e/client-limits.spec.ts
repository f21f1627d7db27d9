import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

let cluster: ProcessCluster;
let folder: string;

function raftctl(...args: readonly string[]): Promise<Run> {
  return endOf(startIn(folder, args, { RAFTDB_ENDPOINTS: cluster.node('node01').url }));
}

beforeAll(async () => {
  cluster = await ProcessCluster.start(1, ['--client-requests-per-second', '1', ...quickBootstrap]);
  ({ folder } = cluster.node('node01').addresses);
});

afterAll(() => cluster.destroy());

test('import, backup, restore and export complete at one request per second', async () => {
  const keys = Object.fromEntries(['a', 'b', 'c'].map((key) => [key, key.repeat(900_000)]));
  writeFileSync(join(folder, 'keys.json'), JSON.stringify(keys));
  expect(await raftctl('import', 'keys.json')).toMatchObject({ code: 0 });
  expect(await raftctl('backup', 'keys.backup')).toMatchObject({ code: 0 });
  expect(await raftctl('restore', 'keys.backup', '--yes')).toMatchObject({ code: 0 });
  expect(JSON.parse((await raftctl('export')).out)).toEqual(keys);
});

test('a limit is announced once, and --timeout ends the retries', async () => {
  const body = JSON.stringify({ code: 'TOO_MANY_REQUESTS', detail: 'Over the limit.', limit: 'requests' });
  // The second pause would outlast the timeout, but not the default of 15 s.
  const pauses = ['1', '10'];
  let requests = 0;
  await withServer(
    (_request, response) => response.writeHead(429, { 'retry-after': pauses[requests++] ?? '1' }).end(body),
    async (endpoint) => {
      const { code, errors } = await raftctl('get', 'a', '--endpoints', endpoint, '--timeout', '10s');
      expect([code, requests]).toEqual([5, 2]);
      expect(errors.match(/Backing off/g)).toHaveLength(1);
      expect(errors).toContain('Over the limit.');
    },
  );
});
