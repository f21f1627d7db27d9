import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap, stableLeader } from '../../support/cluster/process-cluster.js';
import { until } from '../../support/eventually.js';
import { endOf, startIn } from '../../support/raftctl.js';
import { folderShows } from '../../support/storage/damage-fixture.js';
import { idOf, keyA, keyB } from '../../support/storage/secret-data.js';
import { temporaryFolder } from '../../support/temporary-folder.js';

let cluster: ProcessCluster;
let leader: NodeProcess;
let followers: NodeProcess[];

const raftctl = (command: string) => endOf(startIn(tmpdir(), command.split(' '), { RAFTDB_ENDPOINTS: leader.url }));

function keyFile(key: string): string {
  const path = join(temporaryFolder(), 'keys');
  writeFileSync(path, key);
  return `--encryption-key-file=${path}`;
}

beforeAll(async () => {
  cluster = await ProcessCluster.start(3, [...stableLeader, ...quickBootstrap], {
    env: (id, folder) => ({ RAFTDB_AUDIT_FILE: join(folder, `${id}.audit`) }),
  });
  ({ leader, followers } = await cluster.roles(cluster.node('node01')));
});

afterAll(() => cluster.destroy());

it('raftctl erase asks, names an absent member, and succeeds once the value has left every disk', async () => {
  const absent = cluster.node(followers[0]?.id ?? '');
  await raftctl('put db LEAKED');
  await raftctl('put db new');
  await cluster.settledChecksums();
  await absent.stop('SIGKILL');

  expect(await raftctl('erase db')).toMatchObject({
    code: 2,
    errors: expect.stringMatching(/all earlier values of "db"\. .* --yes/),
  });
  expect(await raftctl('erase db --yes --wait 1ms')).toMatchObject({
    code: 1,
    errors: expect.stringMatching(`Not finished on .*${absent.id}`),
  });
  expect(folderShows(absent.dataDir, 'LEAKED')).toBe(true);
  absent.start();
  expect(await raftctl('erase db --yes')).toMatchObject({
    code: 0,
    out: expect.stringContaining('from every member'),
  });
  expect(cluster.nodes.map(({ dataDir }) => folderShows(dataDir, 'LEAKED'))).toEqual([false, false, false]);
  await until(() => /"action":"erase".*"db"/.test(readFileSync(`${leader.dataDir}.audit`, 'utf8')));
  expect(await raftctl('erase bd --yes')).toMatchObject({
    code: 3,
    out: '',
    errors: expect.stringMatching(/"bd" is unknown.* Check its spelling.*\nEvery member has scrubbed/),
  });
});

it('a member encrypts its data, the status names the others, and a wrong key stops it with code 2', async () => {
  const [node, other] = followers as [NodeProcess, NodeProcess];
  await raftctl('put db CANARY');
  await node.stop('SIGTERM');
  node.start(keyFile(keyA));
  await node.ready();

  expect([folderShows(node.dataDir, 'CANARY'), (await node.json('/key/db?level=consistent')).body]).toEqual([
    false,
    { db: 'CANARY' },
  ]);
  const { out } = await raftctl('status');
  expect(out).toContain(`encrypted with key ${idOf(keyA)} on ${node.id}\n`);
  expect(out).toContain(`NOT_ENCRYPTED on ${other.id}`);
  expect(JSON.stringify((await node.json('/status')).body) + node.output).not.toContain(keyA);

  await node.stop('SIGKILL');
  node.start(keyFile(keyB));
  expect(await node.exited()).toBe(2);
  expect(node.output).toContain(`encrypted with key ${idOf(keyA)}, but the key file has only ${idOf(keyB)}`);
});
