import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { at } from '../../../src/lib/assert.js';
import { namedNodes, nameOf, rootTokenEnv } from '../../support/golden/named-nodes.js';
import type { NamedNode } from '../../support/golden/named-nodes.js';
import { goldenData } from '../../support/golden/golden-files.js';
import type { GoldenCluster } from '../../support/golden/read-back.js';
import { ask } from '../../support/golden/story.js';
import { raftd } from '../../support/cluster/node-process.js';

/** Processes start slowly on a busy machine. */
interface Page {
  readonly items: readonly { readonly key: string; readonly modRevision: number; readonly version: number }[];
}

describe.each(goldenData())(
  'nodes on copies of the data that version $expected.version left',
  ({ folder, expected }) => {
    const hasLeasesAndTokens = expected.level !== undefined;
    let root: string;
    let nodes: NamedNode[];

    beforeEach(() => {
      root = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
      nodes = [];
    });

    afterEach(async () => {
      await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
      rmSync(root, { recursive: true, force: true });
    });

    async function startOn(part: 'sqlite' | 'alone'): Promise<GoldenCluster> {
      const cluster = expected[part];
      const ids = cluster.nodes.map(({ id }) => id);
      cpSync(join(folder, part), root, { recursive: true });
      nodes = await namedNodes(ids, {
        folder: root,
        env: hasLeasesAndTokens ? rootTokenEnv(root) : {},
        strangers: ['node04'],
      });
      nodes.forEach((node) => {
        node.start();
      });
      await Promise.all(nodes.map((node) => node.ready()));
      return cluster;
    }

    async function stateOf(node: NamedNode): Promise<unknown> {
      return ((await node.json('/status')).body as { store: unknown }).store;
    }

    it.each(['alone', 'sqlite'] as const)(
      'serve it, remember their answers, and take writes over a restart (%s)',
      async (part) => {
        const { state, requests } = await startOn(part);
        const first = at(nodes, 0);
        for (const node of nodes) {
          const { body } = await node.json('/key?level=consistent&limit=1000');
          const places = ({ items }: Page) =>
            items.map(({ key, modRevision, version }) => ({ key, modRevision, version }));
          expect(places(body as Page)).toEqual(places({ items: state.keys }));
          // With leases the leader writes the time every second, which changes the checksum. The storage spec pins it.
          const pinned = hasLeasesAndTokens ? {} : { checksum: state.checksum };
          expect(await stateOf(node)).toEqual({ revision: state.revision, checksum: expect.any(String), ...pinned });
        }

        for (const request of requests) {
          expect(await ask(first, request)).toMatchObject({ ...request });
        }
        expect(await stateOf(first)).toMatchObject({ revision: state.revision });

        expect((await first.json('/key/new', { method: 'PUT', body: '"new"' })).status).toBe(200);
        await Promise.all(nodes.map((node) => node.stop('SIGTERM')));
        nodes.forEach((node) => {
          node.start();
        });
        await Promise.all(nodes.map((node) => node.ready()));
        for (const node of nodes) {
          expect((await node.json('/key/new?level=consistent')).body).toEqual({ new: 'new' });
          expect(await stateOf(node)).toMatchObject({ revision: state.revision + 1 });
        }
      },
    );

    if (hasLeasesAndTokens) {
      it('restore its backup at the same level, and take writes over a restart', async () => {
        const env = rootTokenEnv(root);
        nodes = await namedNodes(['restored'], { folder: root, env });
        const node = at(nodes, 0);
        const { httpAddr, raftAddr } = nameOf(node.id);
        const flags = ['-id', node.id, '-haddr', httpAddr, '-raddr', raftAddr, node.dataDir];
        expect(await raftd(['restore', join(folder, 'alone.backup'), ...flags], env)).toMatchObject({ code: 0 });
        node.start();
        await node.ready();

        // A restore leaves out keys with a lease or a time to live.
        const items = expected.alone.state.keys
          .filter(({ key }) => !/^(leased|locks)\//.test(key))
          .map(({ key, value }) => ({ key, value: JSON.parse(value) as unknown }));
        expect((await node.json('/key?limit=1000')).body).toMatchObject({ items });
        expect((await node.json('/cluster')).body).toMatchObject({ level: expected.level });

        await node.json('/key/new', { method: 'PUT', body: '"new"' });
        await node.stop('SIGTERM');
        node.start();
        await node.ready();
        expect((await node.json('/key/new?level=consistent')).body).toEqual({ new: 'new' });
      });
    }
  },
);
