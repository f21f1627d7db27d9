import { cp, mkdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { at } from '../../../../src/shared/lib/assert.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';
import { startExcluded } from '../../../support/cluster/excluded-node.js';
import { listenOnLoopback } from '../../../support/ports.js';

let cluster: ProcessCluster;
let former: NodeProcess;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
});

afterAll(async () => {
  await former.stop('SIGKILL');
  await cluster.destroy();
});

interface Seen {
  readonly isReady: boolean;
  readonly exclusion: string | null;
}

async function look(node: NodeProcess): Promise<Seen> {
  const isReady = (await node.json('/readyz')).status === 200;
  const { exclusion } = ((await node.json('/status')).body as { node: { exclusion: string | null } }).node;
  return { isReady, exclusion };
}

function hearsLeader(node: NodeProcess): Promise<void> {
  return node.until(
    async () => ((await node.json('/status')).body as { raft: { leaderId: string | null } }).raft.leaderId !== null,
    'hearing the leader',
  );
}

it('a replaced instance that comes back in the place of its successor is never ready, though it hears the leader', async () => {
  const successor = cluster.node('node03');
  await successor.stop('SIGTERM');
  const { http, raft } = successor.addresses;
  const folder = join(successor.addresses.folder, 'former');
  await mkdir(folder);
  former = new NodeProcess({ id: 'node03', http, raft, folder });
  await cp(successor.dataDir, former.dataDir, { recursive: true });
  await rm(successor.dataDir, { recursive: true });
  successor.start('-join', cluster.node('node01').addresses.http, '-replace');
  await successor.ready();
  await successor.stop('SIGKILL');

  await startExcluded(former, 'replaced');
  // What the leader says to its successor reaches it, and is no proof.
  await hearsLeader(former);
  expect(await look(former)).toEqual({ isReady: false, exclusion: 'replaced' });
});

it('nor is it ready while its question about the members is pending', async () => {
  const silent = createServer((socket) => socket.on('error', () => undefined).resume());
  const port = await listenOnLoopback(silent);
  try {
    await former.stop('SIGKILL');
    // It waits an election timeout for all whom it asks.
    former.start('-join', `127.0.0.1:${port}`, '--election-timeout-ms', '30000');
    await hearsLeader(former);
    expect(await look(former)).toMatchObject({ isReady: false });
  } finally {
    await former.stop('SIGKILL');
    silent.close();
  }
});

it('a removed member that starts on its old data is never ready', async () => {
  const removal = await cluster.node('node01').json('/cluster/members/node03', { method: 'DELETE' });
  expect(removal.status).toBe(200);
  await startExcluded(cluster.node('node03'), 'removed');
});

it('a member can be asked itself for its replacement, the leader too', async () => {
  const other = await ProcessCluster.start(3);
  try {
    const { leader, followers } = await other.roles(other.node('node01'));
    for (const asked of [at(followers, 0), leader]) {
      const { id, http, raft } = asked.addresses;
      const body = JSON.stringify({ id, httpAddr: http, raftAddr: raft, replace: true });
      expect(await asked.json('/join', { method: 'POST', body })).toMatchObject({ status: 200 });
      await asked.until(async () => (await look(asked)).exclusion === 'replaced', 'aware that it was replaced');
    }
  } finally {
    await other.destroy();
  }
});
