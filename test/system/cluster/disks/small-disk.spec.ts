import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { freePorts } from '../../../support/ports.js';
import { Failpoints } from '../../../support/cluster/failpoints.js';
import { read } from '../../../support/http/http-client.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';
import { SmallDisks } from '../../../support/storage/small-disks.js';
import { checkCapability, describeIf, hasProgram } from '../../../support/optional.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const MIB = 2 ** 20;

/** Each node keeps this much of its disk free. */
const reserveBytes = 16 * MIB;

/** Resolves when the metrics say that the disk is full. A node looks at its free space once in an election timeout. */
function showsFullDisk(node: NodeProcess): Promise<void> {
  const isShown = async () => (await (await fetch(`${node.url}/metrics`)).text()).includes('\nraftdb_storage_full 1\n');
  return node.until(isShown, 'showing a full disk');
}

const disks = new SmallDisks();
let cluster: ProcessCluster;

const describeWhereAllowed = describeIf(
  hasProgram('mount') && checkCapability('permission to mount', await SmallDisks.areAllowed()),
);

describeWhereAllowed('nodes on small disks', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(3, ['-storage-reserve-bytes', String(reserveBytes)], {
      prepare: async (dataDir) => {
        await disks.mount(dataDir);
      },
    });
  });

  afterAll(async () => {
    await disks.unmount();
    await cluster.destroy();
  });

  async function put(node: NodeProcess, key: string): Promise<number> {
    return (await node.json(`/key/${key}`, { method: 'PUT', body: '1' })).status;
  }

  async function isFull(node: NodeProcess): Promise<boolean> {
    const { body } = await node.json('/status');
    return (body as { storage: { isFull: boolean } }).storage.isFull;
  }

  it('the leader whose disk has no more than the reserve hands over', async () => {
    const { leader, followers } = await cluster.roles(cluster.node('node01'));
    const [other = leader] = followers;
    const { term } = await cluster.view(other);
    await disks.fill(leader.dataDir, reserveBytes / 2);
    await other.until(
      async () => ![null, leader.id].includes((await cluster.view(other)).leaderId),
      'aware of another leader',
    );
    expect((await cluster.view(other)).term).toBe(term + 1);
    expect([await put(leader, 'a'), await put(other, 'b')]).toEqual([200, 200]);
    await disks.free(leader.dataDir);
  });

  it('with no more than the reserve anywhere, deletes and reads go on, and writes again once there is room', async () => {
    const [first = cluster.node('node01')] = cluster.nodes;
    await Promise.all(cluster.nodes.map((node) => disks.fill(node.dataDir, reserveBytes / 2)));
    // A leader that notices it first hands over to one that has not noticed it yet.
    await Promise.all(cluster.nodes.map((node) => node.until(() => isFull(node), 'out of room')));
    await first.until(async () => (await put(first, 'c')) === 507, 'without a leader that has room');
    for (const node of cluster.nodes) {
      expect(await put(node, 'refused')).toBe(507);
      expect((await node.json('/key/c', { method: 'DELETE' })).status).toBe(200);
      expect(await read(node, 'a', 'consistent')).toBe(1);
    }
    await Promise.all(cluster.nodes.map((node) => disks.free(node.dataDir)));
    // Two nodes with room are enough for a write; what comes next fills one of them.
    const hasCapacity = (node: NodeProcess) => async () => !(await isFull(node));
    await Promise.all(cluster.nodes.map((node) => node.until(hasCapacity(node), 'aware of its room')));
    await first.until(async () => (await put(first, 'd')) === 200, 'back to writes');
    expect(new Set(await cluster.settledChecksums()).size).toBe(1);
  });

  it('a node whose disk holds nothing more is back by itself once it does', async () => {
    const { leader, followers } = await cluster.roles(cluster.node('node01'));
    const [follower = leader] = followers;
    const pids = cluster.nodes.map((node) => node.pid);
    await disks.fill(follower.dataDir);
    const value = JSON.stringify('x'.repeat(MIB / 2));
    for (let number = 0; number < 10; number += 1) {
      expect((await leader.json(`/key/large-${number}`, { method: 'PUT', body: value })).status).toBe(200);
    }
    await follower.until(async () => (await follower.json('/readyz')).status === 503, 'without its storage');
    await showsFullDisk(follower);
    expect(await read(follower, 'a', 'stale')).toBe(1);
    await disks.free(follower.dataDir);
    await follower.ready();
    expect(new Set(await cluster.settledChecksums()).size).toBe(1);
    expect(cluster.nodes.map((node) => node.pid)).toEqual(pids);
  });
});

describeWhereAllowed('a node alone on a small disk', () => {
  const alone = new SmallDisks();
  let folder: string;
  let failpoints: Failpoints;
  let node: NodeProcess;

  beforeEach(async () => {
    folder = temporaryFolder();
    failpoints = new Failpoints(join(folder, 'n1'));
    const [http = 0, raft = 0] = await freePorts(2);
    const addresses = { id: 'n1', http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder };
    node = new NodeProcess(addresses, [], [], { ...failpoints.environment, RAFTDB_POSTGRES_TIMEOUT_MS: '1000' });
    await alone.mount(node.dataDir);
    node.start('-storage-reserve-bytes', String(reserveBytes));
    await node.ready();
  });

  afterEach(async () => {
    await node.stop('SIGKILL');
    await alone.unmount();
  });

  it('says that no space is left where it cannot start for that, and starts once there is some', async () => {
    expect((await node.json('/key/a', { method: 'PUT', body: '1' })).status).toBe(200);
    expect(await node.stop('SIGTERM')).toBe(0);
    await alone.fill(node.dataDir, 0);

    node.start();
    expect(await node.exited()).toBe(1);
    await node.says('no space is left for the data; free some');

    await alone.free(node.dataDir);
    node.start();
    await node.ready();
    expect(await read(node, 'a', 'consistent')).toBe(1);
  });

  // SQLite tells a full quota from a failed disk no more than this.
  it('waits where a write fails as on a bad disk, and there is no room', async () => {
    const { pid } = node;
    await alone.fill(node.dataDir, 0);
    await failpoints.arm({
      place: 'log.commit',
      when: 'before',
      skip: 0,
      action: { kind: 'error', code: 'SQLITE_IOERR_WRITE' },
    });
    const answered = node.json('/key/b', { method: 'DELETE' });
    await node.says('the node waits for it: no space is left for the data');
    expect((await answered).status).not.toBe(200);
    await showsFullDisk(node);

    await alone.free(node.dataDir);
    await node.ready();
    await node.until(
      async () => (await node.json('/key/c', { method: 'PUT', body: '1' })).status === 200,
      'written to again',
    );
    expect(node.pid).toBe(pid);
  });
});
