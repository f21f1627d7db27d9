import { afterEach, describe, expect, jest, test } from '@jest/globals';
import type { LightMyRequestResponse } from 'fastify';
import { AuditLog } from '../../../../src/services/auth/audit-log.js';
import { passTime } from '../../../support/http/http-harness.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

const admin = [{ access: 'admin' }];
const reader = [{ prefix: 'a/', access: 'read' }];
const newToken = { name: 'app', ttl: '1h', rules: admin };

let node: TokenNode;

afterEach(async () => {
  jest.restoreAllMocks();
  await node.http.close();
});

function send(method: string, url: string, body?: unknown, key = 'deploy 42'): Promise<LightMyRequestResponse> {
  return node.send(method, url, { ...bearer(node.root), 'idempotency-key': key }, body);
}

async function create(body: object = newToken, key?: string): Promise<{ id: string; token: string }> {
  const response = await send('POST', '/token', body, key);
  expect(response.statusCode).toBe(200);
  return response.json();
}

async function statusWith(token: string): Promise<number> {
  return (await node.send('GET', '/key', bearer(token))).statusCode;
}

test('a whole token stands for its id', async () => {
  node = await TokenNode.start();
  const { id, token } = await create();
  expect((await send('PATCH', `/token/${token}`, { rules: reader })).json()).toMatchObject({ id, rules: reader });
  expect(await statusWith(token)).toBe(403);
  expect((await send('DELETE', `/token/${token}`)).json()).toEqual({ id });
  expect(await statusWith(token)).toBe(401);
});

test('a secret in place of an id reaches neither the Raft log, the audit log nor the response', async () => {
  node = await TokenNode.start();
  const audit = node.http.app.get(AuditLog);
  jest.spyOn(audit, 'isOn', 'get').mockReturnValue(true);
  const [noted, proposed] = [jest.spyOn(audit, 'record'), jest.spyOn(node.http.raft, 'propose')];
  const { id, token } = await create();
  const secret = token.slice(id.length + 1);
  const texts: string[] = [];
  for (const [given, status] of [
    [secret, 404],
    [`Bearer ${token}`, 404],
    [`${id}:${secret}`, 404],
    [`root.${secret}`, 403],
    [`root.${secret.repeat(4)}`, 400],
    [token, 200],
  ] as const) {
    for (const method of ['PATCH', 'DELETE']) {
      const response = await send(method, `/token/${encodeURIComponent(given)}`, { rules: admin });
      expect([given, response.statusCode]).toEqual([given, status]);
      texts.push(response.body);
    }
  }
  texts.push(...noted.mock.calls.map(([, entry]) => JSON.stringify(entry)));
  texts.push(...proposed.mock.calls.map(([data]) => Buffer.from(data).toString('latin1')));
  expect(texts.join()).toContain('token revoke');
  expect(texts.filter((text) => text.includes(secret))).toEqual([]);
});

describe('POST /token with an Idempotency-Key', () => {
  test('creates one token, and a retry gets it again', async () => {
    node = await TokenNode.start();
    const first = await create();
    expect(await create()).toEqual(first);
    expect(node.http.store.peek().auth.tokens.size).toBe(2);
    expect(await statusWith(first.token)).toBe(200);
    expect(node.http.store.peek().idempotency.entryCount).toBe(1);
  });

  test('creates another one for another key or body', async () => {
    node = await TokenNode.start();
    await create();
    await create(newToken, 'other');
    await create({ ...newToken, rules: reader });
    expect(node.http.store.peek().auth.tokens.size).toBe(4);
  });

  test('never brings a revoked secret back', async () => {
    node = await TokenNode.start();
    const { token } = await create();
    await node.end(token, 'revoked');
    await passTime(node.http, 3_600_000);
    expect(await statusWith((await create()).token)).toBe(200);
    expect(await statusWith(token)).toBe(401);
  });

  test('does not show the secret to a caller with another token of the same name', async () => {
    node = await TokenNode.start();
    const { token } = await create();
    await node.end(node.root, 'replaced root');
    expect((await send('POST', '/token', newToken)).body).not.toContain(token);
  });
});

test('concurrent attempts create one token', async () => {
  node = await TokenNode.start();
  const [first, ...others] = await Promise.all([create(), create(), create()]);
  expect(others).toEqual([first, first]);
  expect(node.http.store.peek().auth.tokens.size).toBe(2);
});

test('a retry of each change gets the first response', async () => {
  node = await TokenNode.start();
  const { id } = await create();
  for (const [method, url, body] of [
    ['PATCH', `/token/${id}`, { rules: reader }],
    ['DELETE', `/token/${id}`, undefined],
    ['PUT', '/rights', { required: false }],
  ] as const) {
    const first = await send(method, url, body);
    const retry = await send(method, url, body);
    expect([retry.statusCode, retry.body]).toEqual([200, first.body]);
  }
});

test('a late retry neither undoes a newer change nor reports success', async () => {
  node = await TokenNode.start();
  const refused = { code: 'IDEMPOTENCY_KEY_REUSED' };
  const { id, token } = await create();
  await send('PUT', '/rights', { required: false });
  await send('PATCH', `/token/${id}`, { rules: admin });
  await node.require(true);
  await node.end(token, 'narrowed');
  expect((await send('PUT', '/rights', { required: false })).json()).toMatchObject(refused);
  expect((await send('PATCH', `/token/${id}`, { rules: admin })).json()).toMatchObject(refused);
  expect(await statusWith(token)).toBe(403);
  await node.end(token, 'revoked');
  expect((await send('POST', '/token', newToken)).json()).toMatchObject(refused);
  expect(node.http.store.peek().auth.tokens.size).toBe(1);
});

test('a first attempt succeeds, although another change replaces it before its response', async () => {
  node = await TokenNode.start();
  const { id, token } = await create();
  const { raft } = node.http;
  const propose = raft.propose.bind(raft);
  for (const [method, url, body, replace] of [
    ['PATCH', `/token/${id}`, { rules: admin }, () => node.end(token, 'narrowed')],
    ['PUT', '/rights', { required: false }, () => node.require(true)],
  ] as const) {
    jest.spyOn(raft, 'propose').mockImplementationOnce(async (...proposal) => {
      const result = await propose(...proposal);
      await replace();
      return result;
    });
    expect((await send(method, url, body)).statusCode).toBe(200);
  }
});
