import { afterEach, expect, jest, test } from '@jest/globals';
import { lengthBytes, preambleBytes } from '../../../../src/backup-format/backup-file.js';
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
