import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { NodeProcess, raftd } from '../../support/cluster/node-process.js';
import { stableLeader } from '../../support/cluster/process-cluster.js';
import { freePorts } from '../../support/ports.js';

const secret = 'r'.repeat(40);
const asRoot = { headers: { authorization: `Bearer root.${secret}` } };

let folder: string;
let node: NodeProcess;
let withRoot: string[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-restored-'));
  writeFileSync(join(folder, 'root'), secret, { mode: 0o600 });
  withRoot = ['--root-token-file', join(folder, 'root')];
  const [http = '', raft = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  node = new NodeProcess({ id: 'restored', folder, http, raft }, stableLeader);
  const backup = 'test/support/golden/0.5.0/alone.backup';
  expect(await raftd(['restore', backup, '-id', node.id, '-haddr', http, '-raddr', raft, node.dataDir])).toMatchObject({
    code: 0,
    output: expect.stringContaining('--root-token-file'),
  });
});

afterEach(async () => {
  await node.stop('SIGKILL');
  rmSync(folder, { recursive: true });
});

/** Starts the node, and reads without a token from its first moment on. @returns The first status that is not 503. */
async function anonymousStatus(...flags: string[]): Promise<number> {
  node.start(...flags);
  const signal = AbortSignal.timeout(60_000);
  for (;;) {
    signal.throwIfAborted();
    const { status } = await node.json('/key?level=stale').catch(() => ({ status: 503 }));
    if (status !== 503) {
      await node.ready();
      return status;
    }
  }
}

it('restored data that first starts with a root token requires tokens, until an admin opens it', async () => {
  expect(await anonymousStatus(...withRoot)).toBe(401);
  expect((await node.json('/cluster', asRoot)).body).toMatchObject({ tokensRequired: true });
  await node.json('/rights', { ...asRoot, method: 'PUT', body: '{"required": false}' });
  await node.stop('SIGKILL');
  expect(await anonymousStatus(...withRoot)).toBe(200);
});

it('a backup that says that its cluster required tokens is not restored without a root token', async () => {
  await anonymousStatus(...withRoot);
  await node.json('/cluster/level', { ...asRoot, method: 'POST' });
  const file = join(folder, 'secured.backup');
  writeFileSync(file, Buffer.from(await (await fetch(`${node.url}/backup?tokens=true`, asRoot)).arrayBuffer()));
  const restore = ['restore', file, '-id', 'next', join(folder, 'next')];
  expect(await raftd(restore)).toMatchObject({ code: 3, output: expect.stringContaining('add --root-token-file') });
  expect(await raftd([...restore, ...withRoot])).toMatchObject({ code: 0 });
  expect(await raftd(['restore', file, '--allow-open', '-id', 'open', join(folder, 'open')])).toMatchObject({
    code: 0,
  });
});

it('a root token that is added to a restored cluster later locks nobody out', async () => {
  expect(await anonymousStatus()).toBe(200);
  await node.stop('SIGKILL');
  expect(await anonymousStatus(...withRoot, '--token-mode', 'accept')).toBe(200);
});
