import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { startNode } from '../../../../src/index.js';
import type { RunningNode } from '../../../../src/index.js';
import { freePort } from '../../../../src/raftd/embedded/free-port.js';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import { RaftdbHealth } from '../../src/nestjs/index.js';
import { shiftWallClock } from '../support/clock.js';
import { untilAborted } from '../support/waiting.js';

const secret = '0123456789abcdef'.repeat(4);

/** A call has ample time for its first attempt, and none for a second. */
const oneAttempt: Partial<ClientOptions> = {
  timeoutMs: 120_000,
  attemptMs: 120_000,
  onAttempt: () => {
    shiftWallClock(120_000);
  },
};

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
  node = await startNode({ haddr, tlsDir: join(certificates, 'localhost'), rootTokenFile, dialBackoffMaxMs: 10 });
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
  const stranger = new RaftdbClient({ endpoints: node.url, ...oneAttempt, token });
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

it('is healthy only while its token is accepted', async () => {
  const options = { endpoints: node.url, tls: { ca } };
  const admin = new RaftdbClient({ ...options, token: `root.${secret}` });
  const body = { name: 'probe', rules: [{ access: 'read', key: 'one' }] };
  const { id, token } = await admin.request<{ id: string; token: string }>('POST', '/token', { body });
  const [service, anonymous] = [new RaftdbClient({ ...options, token }), new RaftdbClient(options)];
  const statusOf = async (client: RaftdbClient): Promise<string> =>
    (await new RaftdbHealth(client).isHealthy('s', 20_000)).s.status;
  expect([await statusOf(service), await statusOf(anonymous)]).toEqual(['up', 'down']);
  await admin.request('DELETE', `/token/${id}`);
  expect(await statusOf(service)).toBe('down');
  await Promise.all([admin, service, anonymous].map((client) => client.close()));
});

it('reads CAs that were joined without a newline and saved as UTF-16', async () => {
  const client = new RaftdbClient({
    endpoints: node.url,
    tls: { ca: Buffer.from(`\ufeff${ca.trim()}\ufeff${ca}`, 'utf16le') },
  });
  await expect(client.ready()).resolves.toBeUndefined();
  await client.close();
});

it.each<[string, Partial<ClientOptions>, string]>([
  ['an untrusted certificate', {}, 'UNREACHABLE'],
  ['a path in place of the CA', { tls: { ca: 'ca.crt' } }, 'INVALID_PARAMETER'],
  ['a token that is no valid header', { token: 'a\nb' }, 'INVALID_PARAMETER'],
])('knows that a write did not happen after %s', async (_name, options, code) => {
  const client = new RaftdbClient({ endpoints: node.url, ...oneAttempt, ...options });
  await expect(client.put('a', 1)).rejects.toMatchObject({ code, mayHaveHappened: false });
  await client.close();
});

it('does not call a node with an untrusted certificate unreachable', async () => {
  const client = new RaftdbClient({ endpoints: node.url, ...oneAttempt });
  await expect(client.get('a')).rejects.toThrow(`The certificate of ${node.url} is not trusted: `);
  await client.close();
});

it.each([
  ['ENOTFOUND', false],
  ['ECONNRESET', true],
])('after %s in fetch, mayHaveHappened is %s', async (code, mayHaveHappened) => {
  const transport = new FetchTransport(() => Promise.reject(new TypeError('fetch failed', { cause: { code } })));
  const client = new RaftdbClient({ endpoints: node.url, ...oneAttempt, transport });
  await expect(client.put('a', 1)).rejects.toMatchObject({ mayHaveHappened });
});
