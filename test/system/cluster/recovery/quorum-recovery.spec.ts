import { existsSync } from 'node:fs';
import { cp, readFile, rename, rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { at } from '../../../../src/shared/lib/assert.js';
import { read, tryPut } from '../../../support/http/http-client.js';
import { NodeProcess, raftd } from '../../../support/cluster/node-process.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';
import { startExcluded } from '../../../support/cluster/excluded-node.js';

const keys = Array.from({ length: 40 }, (_, n) => `k${n}`);

interface Recovery {
  readonly clusterId: string;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly isQuorumLost: boolean;
  readonly choose: string | null;
  readonly advice: string;
  readonly members: readonly { readonly id: string; readonly state: string }[];
}

let cluster: ProcessCluster;
let lease: unknown;

beforeAll(async () => {
  cluster = await ProcessCluster.start(5);
  for (const [n, key] of keys.entries()) {
    expect(await tryPut(at(cluster.nodes, n % 5), key, `value ${n}`)).toBe('acknowledged');
  }
  lease = await (await fetch(`${at(cluster.nodes, 0).url}/lease`, { method: 'POST', body: '{"ttl": "1h"}' })).json();
  await cluster.settledChecksums();
});

afterAll(async () => {
  await cluster.destroy();
});

/** Makes a stopped node the only voter. @returns Its exit code and what it says. */
const keep = (member: string, dataDir: string): ReturnType<typeof raftd> =>
  raftd(['recover', '--keep', member, dataDir]);

async function recovery(node: NodeProcess): Promise<Recovery> {
  return (await node.json('/cluster/recovery')).body as Recovery;
}

async function voters(node: NodeProcess): Promise<string[]> {
  const { members } = await cluster.view(node);
  return members.filter(({ voter }) => voter).map(({ id }) => id);
}

describe('a cluster that lost its majority', () => {
  const [one, two, three] = ['node01', 'node02', 'node03'] as const;
  let before: Recovery;

  it('says that nothing is lost as long as there is a leader', async () => {
    before = await recovery(cluster.node(one));
    expect(before).toMatchObject({ isQuorumLost: false, choose: null });
    expect(before.members.map(({ state }) => state)).toEqual(Array.from({ length: 5 }, () => 'present'));
    const { addresses, dataDir } = cluster.node(one);
    const { code, output } = await keep(`${one}=${addresses.http}`, dataDir);
    expect([code, output]).toEqual([3, expect.stringContaining('another process uses')]);
  });

  it('names one survivor on each of them', async () => {
    await Promise.all(['node03', 'node04', 'node05'].map((id) => cluster.node(id).stop('SIGKILL')));
    for (const id of [one, two]) {
      const node = cluster.node(id);
      await node.until(async () => (await recovery(node)).isQuorumLost, 'aware of the loss');
      const found = await recovery(node);
      expect(found).toMatchObject({ clusterId: before.clusterId, choose: one });
      // The leader may have noted the time of day meanwhile.
      expect(found.lastIndex).toBeGreaterThanOrEqual(before.lastIndex);
      expect(found.members.filter(({ state }) => state === 'present').map(({ id: present }) => present)).toEqual([
        one,
        two,
      ]);
      expect(found.advice).toContain(`raftd recover --keep node01=${cluster.node(one).addresses.http} DATA_DIR`);
    }
  });

  it('goes on from it, and the others join', async () => {
    const [first, second] = [cluster.node(one), cluster.node(two)];
    await Promise.all([first.stop('SIGTERM'), second.stop('SIGTERM')]);
    const beforeMs = Date.now();
    expect(await keep(`${one}=${first.addresses.http}`, first.dataDir)).toEqual({
      code: 0,
      output: expect.stringMatching(/node01 is the only voter of cluster [0-9a-f]{32}\.2-[0-9a-f]{8}/),
    });
    first.start();
    await first.ready();
    expect(await tryPut(first, 'alone', 'served')).toBe('acknowledged');
    // No revision that a client saw before the loss is given to another write.
    const { revision } = await cluster.view(first);
    expect(revision).toBeGreaterThan(100 * beforeMs);
    expect(revision).toBeLessThan(100 * Date.now());
    expect((await first.json('/lease')).body).toMatchObject({ leases: [lease] });
    await rename(second.dataDir, `${second.dataDir}-before`);
    second.start('-join', first.addresses.http);
    await second.ready();

    expect(await voters(second)).toEqual([one, two]);
    expect((await cluster.view(second)).clusterId).toMatch(new RegExp(`^${before.clusterId}\\.2-[0-9a-f]{8}$`));
    for (const node of [first, second]) {
      expect(await read(node, 'alone', 'consistent')).toBe('served');
      for (const [n, key] of keys.entries()) {
        expect(await read(node, key, 'consistent')).toBe(`value ${n}`);
      }
    }
  });

  it('refuses a member that comes back with the data of the former epoch, which says so', async () => {
    const [first, third] = [cluster.node(one), cluster.node(three)];
    const { term } = await cluster.view(first);
    await startExcluded(third, 'leftBehind');
    expect((await third.json('/readyz')).status).toBe(503);
    expect(await recovery(third)).toMatchObject({ isQuorumLost: false, choose: null });
    expect(await read(third, 'k1', 'stale')).toBe('value 1');
    expect(await third.stop('SIGTERM')).toBe(0);
    expect(await readFile(third.logFile, 'utf8')).toContain(
      'the cluster was recovered from the data of another member',
    );
    expect(await cluster.view(first)).toMatchObject({ term, leaderId: one });

    await rm(third.dataDir, { recursive: true });
    third.start('-join', first.addresses.http);
    await third.ready();
    expect(await read(third, 'alone', 'consistent')).toBe('served');
    expect(await voters(first)).toEqual([one, two, three]);
    await cluster.node(two).stop('SIGKILL');
    expect(await tryPut(third, 'three', 'voters')).toBe('acknowledged');
  });
});

describe('raftd recover', () => {
  it('changes nothing where the data are none, of another node, damaged, or not those of the members named', async () => {
    const { dataDir } = cluster.node('node04');
    const nowhere = `${dataDir}-nowhere`;
    expect(await keep('node04=h.test:1', nowhere)).toMatchObject({ code: 3 });
    expect(existsSync(nowhere)).toBe(false);
    expect(await keep('node05=h.test:1', dataDir)).toMatchObject({ code: 5 });
    expect(await keep('node04=h.test:2,node09=h.test:1', dataDir)).toMatchObject({
      code: 3,
      output: expect.stringContaining('node09 is not a member (node01, node02, node03, node04, node05 are)'),
    });
    expect(await keep('node04', dataDir)).toMatchObject({ code: 2 });
    // Untouched: it still belongs to the epoch from before.
    const other = new NodeProcess({ ...cluster.node('node04').addresses });
    await cp(dataDir, `${dataDir}-copy`, { recursive: true });
    other.start();
    await other.until(async () => (await recovery(other)).clusterId.length === 32, 'serving');
    await other.stop('SIGTERM');
  });
});
