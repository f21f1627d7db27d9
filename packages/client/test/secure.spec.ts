import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { makeCertificates } from '../../../src/commands/make-certificates.js';
import { startNode } from '../../../src/index.js';
import type { RunningNode } from '../../../src/index.js';
import { freePort } from '../../../src/embedded/free-port.js';
import { RaftdbClient } from '../src/index.js';
import { untilAborted } from '../src/pause.js';
import { shiftWallClock } from './wall-clock.js';

const secret = '0123456789abcdef'.repeat(4);

let folder: string;
let node: RunningNode;
let ca: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-secure-'));
  const certificates = join(folder, 'certificates');
  await makeCertificates({ hosts: ['localhost'], folder: certificates });
  ca = readFileSync(join(certificates, 'ca.crt'), 'utf8');
  const rootTokenFile = join(folder, 'root-token');
  writeFileSync(rootTokenFile, secret);
  const haddr = `localhost:${await freePort()}`;
  node = await startNode({ haddr, tlsDir: join(certificates, 'localhost'), rootTokenFile });
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(async () => {
  await node.stop();
  rmSync(folder, { recursive: true });
});

it('speaks to nodes with a private authority, and shows its token', async () => {
  const admin = new RaftdbClient({ endpoints: node.url, tls: { ca }, token: `root.${secret}` });
  await admin.put('billing/7', 'paid');
  const rules = [{ access: 'read', prefix: 'billing/' }];
  const { token } = await admin.request<{ token: string }>('POST', '/token', { body: { name: 'reader', rules } });
  const reader = new RaftdbClient({ endpoints: node.url, tls: { ca: Buffer.from(ca) }, token });
  expect(await reader.get('billing/7')).toBe('paid');
  await expect(reader.put('billing/7', 'free')).rejects.toMatchObject({ code: 'FORBIDDEN', mayHaveHappened: false });
  const nobody = new RaftdbClient({ endpoints: node.url, tls: { ca } });
  await expect(nobody.get('billing/7')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  const stranger = new RaftdbClient({ endpoints: node.url, timeoutMs: 1000, token });
  await expect(stranger.get('billing/7')).rejects.toThrow(/certificate/);
  await Promise.all([admin, reader, nobody, stranger].map((client) => client.close()));
});

it('names a revoked token as the cause of a lost lock', async () => {
  const admin = new RaftdbClient({ endpoints: node.url, tls: { ca }, token: `root.${secret}` });
  const body = { name: 'holder', rules: [{ access: 'write', prefix: 'l/' }] };
  const { id, token } = await admin.request<{ id: string; token: string }>('POST', '/token', { body });
  const holder = new RaftdbClient({ endpoints: node.url, tls: { ca }, token });
  const locked = holder.lock('l', { ttl: '10m' }, async ({ signal }) => {
    await admin.request('DELETE', `/token/${id}`);
    shiftWallClock(300_000);
    await untilAborted(signal);
  });
  const error = await locked.catch((reason: unknown) => reason);
  await Promise.all([admin.close(), holder.close()]);
  expect(error).toMatchObject({ code: 'LOCK_LOST', message: expect.stringMatching(/token.*revoked/) });
});
