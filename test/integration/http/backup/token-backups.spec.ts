import { afterEach, expect, jest, test } from '@jest/globals';
import { lengthBytes, preambleBytes } from '../../../../src/backup-format/backup-file.js';
import { BackupReader } from '../../../../src/backup-format/backup-reader.js';
import { unprotected } from '../../../../src/consensus/ports/log-store.port.js';
import { sessionCookie } from '../../../../src/http/requests/credentials.js';
import { ByteReader } from '../../../../src/shared/lib/bytes.js';
import { AuditLog } from '../../../../src/services/auth/audit-log.js';
import { digestOf } from '../../../../src/services/auth/credentials.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

const digestIn = (token: string) => digestOf(token.split('.')[1] ?? '');
const secret = 's'.repeat(43);
const saved = { name: 'app', rules: [{ access: 'read', prefix: 'a/' }], ends: null, digest: digestOf(secret) };

let node: TokenNode;

afterEach(async () => {
  jest.restoreAllMocks();
  await node.http.close();
});

test('digests leave a node only on request, with an audit entry, and never that of the root token', async () => {
  node = await TokenNode.start();
  const token = await node.createToken();
  const audit = jest.spyOn(AuditLog.prototype, 'record');
  expect((await node.send('GET', '/backup', bearer(node.root))).body).not.toContain(digestIn(token));
  const { body } = await node.send('GET', '/backup?tokens=true', bearer(node.root));
  expect(body).toContain(digestIn(token));
  expect(body).not.toContain(digestIn(node.root));
  expect(audit.mock.calls.map(([, entry]) => entry)).toEqual([
    { action: 'token backup', on: { count: 1 }, outcome: 'done' },
  ]);
});

test.each([true, false])('only the bearer of an admin token gets digests, if required is %s', async (required) => {
  node = await TokenNode.start();
  const writer = bearer(await node.createToken({ access: 'write', prefix: '' }));
  const cookie = `${sessionCookie}=${await node.session(node.root)}`;
  await node.require(required);
  const callers = [{}, writer, { cookie }, bearer(await node.createToken())];
  const responses = await Promise.all(callers.map((headers) => node.send('GET', '/backup?tokens=true', headers)));
  expect(responses.map(({ statusCode }) => statusCode)).toEqual([401, 403, 403, 200]);
});

test('a backup with tokens names level 8 at most, so that older versions can restore it', async () => {
  node = await TokenNode.start();
  const { rawPayload } = await node.send('GET', '/backup?tokens=true', bearer(node.root));
  const header = new ByteReader(rawPayload.subarray(preambleBytes + lengthBytes));
  const [clusterId, , , , level] = [header.text(), header.u53(), header.u53(), header.u53(), header.u53()];
  expect([clusterId, level]).toEqual(['cluster-1', 8]);
});

test.each([
  ['/backup', true, { requiresTokens: true, tokenCount: null, level: 7 }],
  ['/backup', false, { requiresTokens: false, tokenCount: null, level: 7 }],
  ['/backup?tokens=true', true, { requiresTokens: true, tokenCount: 0 }],
])('%s, if required is %s, has the header %j', async (path, required, header) => {
  node = await TokenNode.start();
  await node.require(required);
  const reader = new BackupReader();
  Array.from(reader.add((await node.send('GET', path, bearer(node.root))).rawPayload));
  expect(reader.end()).toMatchObject(header);
});

test.each(['/backup', '/backup?tokens=true'])(
  '%s of a cluster with tokens goes into an open one only on request',
  async (path) => {
    node = await TokenNode.start();
    const payload = (await node.send('GET', path, bearer(node.root))).rawPayload;
    const restore = async (headers: Record<string, string>) =>
      (await node.http.app.inject({ method: 'POST', url: '/restore', payload, headers })).statusCode;
    expect(await restore(bearer(node.root))).toBe(200);
    await node.require(false);
    const revision = node.http.store.revision();

    expect([await restore({}), await restore({ 'raftdb-allow': 'plain' })]).toEqual([409, 409]);
    expect(node.http.store.revision()).toBe(revision);
    expect(await restore({ 'raftdb-allow': 'Open' })).toBe(200);
  },
);

test('an encrypted store gives a plain backup only on request', async () => {
  node = await TokenNode.start();
  node.http.raft.protection = { ...unprotected, encryptionKey: '0123456789abcdef' };
  const statusOf = async (path: string, headers = {}) =>
    (await node.send('GET', path, { ...bearer(node.root), ...headers })).statusCode;

  expect([await statusOf('/backup'), await statusOf('/backup', { 'raftdb-allow': 'open' })]).toEqual([409, 409]);
  expect([await statusOf('/backup?tokens=true'), await statusOf('/backup', { 'raftdb-allow': 'plain' })]).toEqual([
    200, 200,
  ]);
});

test('a restored token accepts its secret, and replaces no other', async () => {
  node = await TokenNode.start();
  const restore = (id: string, body: object) => node.send('PUT', `/token/${id}`, bearer(node.root), body);
  expect((await restore('abcdefghijkl', saved)).json()).toEqual({ ...saved, id: 'abcdefghijkl', digest: undefined });
  const admin = { ...saved, rules: [{ access: 'admin' }] };
  const refused = await Promise.all(['abcdefghijkl', 'root', 'join'].map((id) => restore(id, admin)));
  expect(refused.map(({ statusCode }) => statusCode)).toEqual([409, 400, 400]);
  expect((await node.send('GET', '/token/self', bearer(`abcdefghijkl.${secret}`))).json()).toMatchObject({
    rules: saved.rules,
  });
});
