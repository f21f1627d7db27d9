import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { mkdtemp, rm } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { joinSecretFrom } from '../../../src/services/auth/credentials.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap, stableLeader } from '../../support/cluster/process-cluster.js';

const rootSecret = '0123456789abcdef'.repeat(4);
const root = { authorization: `Bearer root.${rootSecret}` };

let folder: string;
let flags: readonly string[];
let cluster: ProcessCluster;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-rights-'));
  const file = join(folder, 'root-token');
  await writeFile(file, `${rootSecret}\n`);
  flags = ['-root-token-file', file, '-token-mode', 'accept'];
});

afterAll(async () => {
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

async function tokenOf(node: NodeProcess, name: string, rules: readonly object[]): Promise<string> {
  const init = { method: 'POST', headers: root, body: JSON.stringify({ name, rules }) };
  const { status, body } = await node.json('/token', init);
  expect([status, body]).toEqual([200, expect.objectContaining({ name })]);
  return (body as { token: string }).token;
}

/** Asks a node again and again, from before it starts until it is ready. @returns Every status that it gave. */
async function statusesDuring(node: NodeProcess, work: Promise<unknown>): Promise<ReadonlySet<number>> {
  const statuses = new Set<number>();
  const over = new AbortController();
  const ended = work.finally(() => {
    over.abort();
  });
  while (!over.signal.aborted) {
    for (const path of ['/key?level=stale', '/key', '/status']) {
      const answer = await fetch(`${node.url}${path}`).catch(() => null);
      await answer?.body?.cancel();
      statuses.add(answer?.status ?? 0);
    }
  }
  await ended;
  return statuses;
}

it('a running cluster gets tokens while clients write, and nobody comes in without one afterwards', async () => {
  cluster = await ProcessCluster.start(3, [...stableLeader, ...quickBootstrap]);
  const [first, second, third] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  let isOver = false;
  let headers: Record<string, string> = {};
  const statuses = new Set<number>();
  let written = 0;
  const write = async (): Promise<void> => {
    while (!isOver) {
      // A client retries at another node with the same key, as the documents say.
      const key = `app/${written}`;
      for (let attempt = 0, status = 0; status !== 200; attempt += 1) {
        const node = cluster.nodes[attempt % 3] ?? first;
        const init = { method: 'PUT', body: '1', headers: { ...headers, 'idempotency-key': key } };
        const answer = await fetch(`${node.url}/key/${key}`, init).catch(() => null);
        await answer?.body?.cancel();
        status = answer?.status ?? 0;
        statuses.add(status);
      }
      written += 1;
    }
  };
  const writing = write();
  for (const node of [third, second, first]) {
    await node.stop('SIGTERM');
    node.start(...flags);
    await node.ready();
  }
  await first.until(async () => (await first.json('/rights', { headers: root })).status === 200, 'given a root token');
  const app = await tokenOf(first, 'app', [{ access: 'write', prefix: 'app/' }]);
  headers = { authorization: `Bearer ${app}` };
  // A request that was sent without the token must not arrive after it is required.
  const sent = written;
  await first.until(() => Promise.resolve(written > sent + 1), 'asked with the token');
  const require = { method: 'PUT', headers: root, body: '{"required": true}' };
  expect((await second.json('/rights', require)).status).toBe(200);
  const before = written;
  await first.until(() => Promise.resolve(written > before + 20), 'written with the token');
  isOver = true;
  await writing;
  expect([...statuses].filter((status) => ![0, 200, 503].includes(status))).toEqual([]);
  for (const node of cluster.nodes) {
    expect((await node.json('/key/app/0')).status).toBe(401);
    expect((await node.json('/key/app/0', { headers })).status).toBe(200);
    expect((await node.json('/key/other', { headers })).status).toBe(403);
  }
});

it('a node that was down meanwhile lets nobody in either, at no moment', async () => {
  const [first, , third] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  // No election would replace a killed leader.
  const transfer = { method: 'POST', headers: root, body: JSON.stringify({ id: first.id }) };
  expect((await first.json('/cluster/leader', transfer)).status).toBe(200);
  const gone = await tokenOf(first, 'gone', [{ access: 'read', prefix: '' }]);
  await third.stop('SIGKILL');
  const [id = ''] = gone.split('.');
  expect((await first.json(`/token/${id}`, { method: 'DELETE', headers: root })).status).toBe(200);
  const joinFile = join(folder, 'join-token');
  await writeFile(joinFile, joinSecretFrom(rootSecret));
  // It is enough that a node knows the secret of nodes.
  for (const secrets of [['-join-token-file', joinFile], flags]) {
    third.start(...secrets);
    const statuses = await statusesDuring(third, third.ready());
    expect([...statuses].filter((status) => ![0, 401, 503].includes(status))).toEqual([]);
    await third.stop('SIGKILL');
  }
  third.start(...flags);
  await third.ready();
  expect((await third.json('/key', { headers: { authorization: `Bearer ${gone}` } })).status).toBe(401);
});

it('a revoked token ends its watches at every node', async () => {
  const token = await tokenOf(cluster.node('node01'), 'reader', [{ access: 'read', prefix: '' }]);
  const headers = { authorization: `Bearer ${token}` };
  const watches = await Promise.all(cluster.nodes.map((node) => fetch(`${node.url}/watch`, { headers })));
  expect(watches.map(({ status }) => status)).toEqual([200, 200, 200]);
  const [id = ''] = token.split('.');
  await cluster.node('node01').json(`/token/${id}`, { method: 'DELETE', headers: root });
  for (const text of await Promise.all(watches.map((answer) => answer.text()))) {
    expect(text).toMatch(/event: end\ndata: \{"revision":\d+,"reason":"UNAUTHENTICATED"\}/);
  }
});

it('a new cluster with a root token lets nobody in without one, and its nodes join by themselves', async () => {
  const guarded = ProcessCluster.start(3, [...flags, ...stableLeader, ...quickBootstrap]);
  const other = await guarded;
  try {
    for (const node of other.nodes) {
      expect((await node.json('/key')).status).toBe(401);
      expect((await node.json('/cluster', { headers: root })).body).toMatchObject({ members: { length: 3 } });
    }
  } finally {
    await other.destroy();
  }
});

it('no secret is in files, logs, metrics, settings or backups', async () => {
  const [node] = cluster.nodes as [NodeProcess];
  const token = await tokenOf(node, 'searched', [{ access: 'admin' }]);
  const headers = { authorization: `Bearer ${token}` };
  await node.json('/key/a', { method: 'PUT', headers, body: '1' });
  await node.json('/key/a', { headers: { authorization: `Bearer ${token}x` } });
  const texts = await Promise.all(
    ['/status', '/cluster', '/metrics', '/token', '/rights', '/backup'].map(async (path) =>
      Buffer.from(await (await fetch(`${node.url}${path}`, { headers })).arrayBuffer()),
    ),
  );
  // A leader that stops together with its successor would wait for the handover until its time limit.
  for (const each of cluster.nodes) {
    await each.stop('SIGTERM');
  }
  const stored = join(node.dataDir, '..');
  for (const name of await readdir(stored, { recursive: true, withFileTypes: true })) {
    if (name.isFile()) {
      texts.push(await readFile(join(name.parentPath, name.name)));
    }
  }
  expect(texts.length).toBeGreaterThan(12);
  const [, secret = ''] = token.split('.');
  expect(texts.filter((text) => text.includes(secret) || text.includes(rootSecret))).toEqual([]);
  expect(texts.some((text) => text.includes('searched'))).toBe(true);
});
