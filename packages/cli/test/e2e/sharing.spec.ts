import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ProcessCluster, stableLeader } from '../../../../test/support/cluster/process-cluster.js';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';
import { RaftdbClient } from '../../../client/src/index.js';

let cluster: ProcessCluster;
let endpoints: string;
let client: RaftdbClient;

function raftctl(...args: readonly string[]): Promise<Run> {
  return endOf(startIn(cluster.node('node01').addresses.folder, args, { RAFTDB_ENDPOINTS: endpoints }));
}

async function limits(): Promise<unknown> {
  return JSON.parse((await raftctl('limit', '-o', 'json')).out);
}

beforeAll(async () => {
  cluster = await ProcessCluster.start(3, stableLeader);
  endpoints = cluster.nodes.map(({ url }) => url).join();
  client = new RaftdbClient({ endpoints, timeoutMs: 60_000 });
});

afterAll(async () => {
  await client.close();
  await cluster.destroy();
});

test('one application fills its prefix while another notices nothing, and du names it', async () => {
  expect(await raftctl('limit', 'set', 'greedy/', '--max-bytes', '100KiB')).toMatchObject({
    code: 0,
    out: 'Limited "greedy/" to 100 KiB. No key has this prefix yet.\n',
  });
  const numbers = Array.from({ length: 300 }, (_, index) => 100 + index);
  const fill = (prefix: string, size: number) =>
    Promise.allSettled(numbers.map((number) => client.put(`${prefix}${number}`, 'x'.repeat(size))));
  const [greedy, modest] = await Promise.all([fill('greedy/', 792), fill('modest/', 1)]);
  expect(modest.filter(({ status }) => status === 'rejected')).toEqual([]);
  // Each key counts exactly 1 KiB.
  const refusal = { code: 'STORAGE_FULL', mayHaveHappened: false, details: { prefix: 'greedy/', maxBytes: 102_400 } };
  expect(greedy.filter(({ status }) => status === 'rejected')).toMatchObject(Array(200).fill({ reason: refusal }));
  await client.put('loose', 1);
  expect((await raftctl('du')).out.split('\n').map((line) => line.split(/ {2,}/))).toEqual([
    ['SIZE', 'KEYS', 'LIMIT', 'FOLDER'],
    ['100 KiB', '100', '100 KiB', 'greedy/'],
    ['68.2 KiB', '300', '-', 'modest/'],
    ['216 B', '1', '-', '(keys in no folder)'],
    ['168.4 KiB', '401', '-', '(total)'],
    [''],
  ]);
  expect(await raftctl('put', 'greedy/more', '1')).toMatchObject({
    code: 4,
    errors: expect.stringContaining('raftctl du'),
  });
  expect((await raftctl('limit', 'set', 'greedy/', '--max-keys', '5')).out).toContain(
    '100 KiB and 5 keys. It has 100 KiB and 100 keys, which is above',
  );
  expect(await raftctl('limit', 'del', 'greedy/')).toMatchObject({ code: 0 });
  expect(await raftctl('limit', 'del', 'greedy/')).toMatchObject({ code: 3 });
});

test('a large import that prunes says why it needs more room than its result', async () => {
  const keysOf = (name: string) =>
    Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`${name}${index}`, 1]));
  await client.request('POST', '/key', { body: keysOf('big/old') });
  await raftctl('limit', 'set', 'big/', '--max-keys', '250');
  writeFileSync(join(cluster.node('node01').addresses.folder, 'new.json'), JSON.stringify(keysOf('new')));
  expect((await raftctl('import', 'new.json', '--prefix', 'big/', '--prune', '--yes')).errors).toContain(
    'old and the new keys',
  );
  await raftctl('limit', 'del', 'big/');
});

test.each([
  [['tenants/1', '--max-keys', '5'], 'also covers'],
  [['shop/*', '--max-keys', '5'], 'not a wildcard'],
  [['', '--max-keys', '5'], 'not empty'],
  [['a/'], 'needs --max-bytes'],
  [['a/', '--max-bytes', 'none'], 'needs --max-bytes'],
  [['a/', '--max-bytes', '0'], 'above 0'],
])('limit set %j is refused', async (args, reason) => {
  expect(await raftctl('limit', 'set', ...args)).toMatchObject({ code: 2, errors: expect.stringContaining(reason) });
  expect(await limits()).toEqual([]);
});

test("the chart's job sets and removes its own limits, and leaves the others", async () => {
  const sync = (...wanted: object[]) => raftctl('sync-tokens', '--tokens=[]', `--limits=${JSON.stringify(wanted)}`);
  await raftctl('limit', 'set', 'manual/', '--max-keys', '7');
  expect(await sync({ prefix: 'a/', maxBytes: '1Mi' }, { prefix: 'b/', maxKeys: 3 })).toMatchObject({ code: 0 });
  expect((await raftctl('limit', 'set', 'a/', '--max-keys', '9')).errors).toContain('Helm chart');
  await sync({ prefix: 'a/', maxBytes: 5000 });
  expect(await limits()).toMatchObject([{ prefix: 'a/', maxBytes: 5000, maxKeys: null }, { prefix: 'manual/' }]);
  await raftctl('sync-tokens', '--tokens=[]');
  expect(await limits()).toMatchObject([{ prefix: 'manual/', maxKeys: 7 }]);
});

test("at a node that lacks the routes, the chart's job passes without limits, and du names the cause", () =>
  withServer(
    ({ url }, response) => {
      const [status, body] = url?.startsWith('/token') === true ? [200, { tokens: [] }] : [404, { code: 'NOT_FOUND' }];
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    },
    async (endpoint) => {
      expect(await raftctl('sync-tokens', '--tokens=[]', '--endpoints', endpoint)).toMatchObject({ code: 0 });
      expect(await raftctl('du', '--endpoints', endpoint)).toMatchObject({
        code: 5,
        errors: expect.stringContaining('older than 0.9.0'),
      });
    },
  ));
