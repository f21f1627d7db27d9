import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { digestOf, joinSecretFrom } from '../../../../src/services/auth/credentials.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import type { Command, CommandEnvelope, Rule } from '../../../../src/state-machine/index.js';
import { operations, requestOf, statusOf } from '../../../support/http/api-operations.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

const rootSecret = 'r'.repeat(40);
const root = `root.${rootSecret}`;

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp({ rootTokenFile: rootSecret });
  apply({ kind: 'rights', step: 'root', digest: digestOf(rootSecret), replaces: false });
});

afterAll(() => http.close());

beforeEach(async () => {
  addresses += 1;
  remoteAddress = `127.0.1.${addresses}`;
  expect(await ask('PUT', '/rights', { token: root, body: { required: true } })).toMatchObject({ status: 200 });
});

function apply(command: Command): void {
  http.store.apply({ index: 0, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
}

interface Asking {
  readonly token?: string;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Each test comes from an address of its own, since wrong tokens are counted by it. */
let remoteAddress = '';
let addresses = 0;

async function ask(method: string, url: string, { token, body, headers = {} }: Asking = {}) {
  const answer = await http.app.inject({
    method: method as 'GET',
    url,
    remoteAddress,
    headers: { ...(token === undefined ? {} : { authorization: `Bearer ${token}` }), ...headers },
    ...(body === undefined ? {} : { payload: JSON.stringify(body) }),
  });
  const text = answer.body;
  const isJson = method !== 'HEAD' && String(answer.headers['content-type']).includes('json');
  return {
    status: answer.statusCode,
    headers: answer.headers,
    body: (isJson ? JSON.parse(text) : {}) as Record<string, unknown>,
  };
}

async function tokenFor(name: string, ...rules: readonly Rule[]): Promise<string> {
  const { status, body } = await ask('POST', '/token', { token: root, body: { name, rules } });
  expect(status).toBe(200);
  return String(body.token);
}

describe('every operation of the API document', () => {
  const open = ['GET /livez', 'GET /probe', 'GET /readyz', 'DELETE /session'];
  /** A token that has rules for other keys gets in, and reaches nothing. */
  const forAnyToken = ['GET /token/self', 'POST /session'];

  test('needs a token, but for those that are open', async () => {
    const refused: string[] = [];
    for (const [method, path] of operations(http)) {
      const { url, body } = requestOf(method, path);
      for (const token of [undefined, 'root.wrong', `join.${joinSecretFrom('x')}`]) {
        const { status } = await ask(method, url, { token, body });
        if (status !== 401 && status !== 429) {
          refused.push(`${method} ${path}`);
        }
      }
    }
    expect(new Set(refused)).toEqual(new Set(open));
  });

  test('gives nothing to a token that has no rule for it', async () => {
    const token = await tokenFor('elsewhere', { access: 'write', prefix: 'elsewhere/' });
    const letIn: string[] = [];
    for (const [method, path] of operations(http)) {
      const { url, body } = requestOf(method, path);
      const response = await ask(method, url, { token, body });
      const status = statusOf(path, response.status, response.body);
      if (status !== 403) {
        letIn.push(`${method} ${path} ${status}`);
      }
    }
    expect(letIn.sort()).toEqual(
      [
        ...open.map((name) => `${name} ${name.startsWith('GET') ? 200 : 204}`),
        ...forAnyToken.map((name) => `${name} ${name.startsWith('GET') ? 200 : 204}`),
        // They cover only the keys that the token may read.
        'GET /schema 200',
        'GET /schema/concealed 200',
        'GET /usage 200',
        'GET /limit 200',
        // A lease without keys reaches none.
        'POST /lease 200',
        'POST /lease/{id}/keepalive 404',
        'GET /lease/{id} 404',
        'DELETE /lease/{id} 404',
      ].sort(),
    );
  });

  test('lets an admin in', async () => {
    const token = await tokenFor('admin', { access: 'admin' });
    for (const [method, path] of operations(http).filter(([, each]) => !/restore|cluster\/members|join/.test(each))) {
      const { url, body } = requestOf(method, path);
      const { status } = await ask(method, url, { token, body });
      expect([method, path, status]).toEqual([method, path, expect.not.stringMatching(/^40[13]$/)]);
      expect([401, 403]).not.toContain(status);
    }
  });
});

test('nodes show each other a token that reaches what they ask for, and nothing else', async () => {
  const token = `join.${joinSecretFrom(rootSecret)}`;
  for (const path of ['/cluster', '/cluster/founding', '/status']) {
    expect((await ask('GET', path, { token })).status).not.toBe(401);
  }
  for (const path of ['/key', '/backup', '/token', '/rights', '/cluster/recovery', '/cluster/warnings']) {
    expect((await ask('GET', path, { token })).status).toBe(401);
  }
});

test('a token reaches its rules in every way, and no key more', async () => {
  const token = await tokenFor('billing', { access: 'write', prefix: 'billing/' }, { access: 'read', key: 'rates' });
  await ask('PUT', '/key/rates', { token: root, body: 3 });
  const statuses = async (...requests: readonly (readonly [string, string, unknown?])[]) => {
    const found: number[] = [];
    for (const [method, url, body] of requests) {
      found.push((await ask(method, url, { token, body })).status);
    }
    return found;
  };
  expect(
    await statuses(
      ['PUT', '/key/billing/a', 1],
      ['GET', '/key/rates'],
      ['GET', '/key?prefix=billing/'],
      ['GET', '/key/billing%2Fa?history=true'],
      ['POST', '/txn', { if: [{ key: 'rates', exists: true }], then: [{ op: 'put', key: 'billing/b', value: 1 }] }],
      ['POST', '/lock/billing/l', { ttl: '5s' }],
      ['GET', '/watch?prefix=billing/&wait=1ms'],
      ['GET', '/watch?lock=billing/l&wait=1ms'],
    ),
  ).toEqual([200, 200, 200, 200, 200, 200, 200, 200]);
  expect(
    await statuses(
      ['PUT', '/key/rates', 1],
      ['GET', '/key/other'],
      ['GET', '/key/other?level=stale'],
      ['GET', '/key/other?history=true'],
      ['GET', '/key/other?revision=1'],
      ['GET', '/key'],
      ['GET', '/key?prefix=bill'],
      ['GET', '/key?prefix=bill&countOnly=true'],
      ['DELETE', '/key?prefix=b'],
      ['POST', '/txn', { if: [{ key: 'other', exists: true }], then: [] }],
      ['POST', '/txn', { then: [{ op: 'txn', then: [], else: [{ op: 'get', key: 'other' }] }] }],
      ['PUT', '/key/billing/a?lock=other&fence=1', 1],
      ['GET', '/watch?key=other&wait=1ms'],
      ['GET', '/watch?wait=1ms'],
      ['GET', '/watch?lock=other&wait=1ms'],
      ['GET', '/lock/other'],
      ['GET', '/lease'],
    ),
  ).toEqual(Array.from({ length: 17 }, () => 403));
  const { body } = await ask('PUT', '/key/other', { token, body: 1 });
  expect(body).toMatchObject({ code: 'FORBIDDEN', rule: { access: 'write', key: 'other' } });
});

test('a token can be shown, changed and revoked, and its secret is shown once', async () => {
  const token = await tokenFor('t', { access: 'read', prefix: '' });
  const [id = ''] = token.split('.');
  expect((await ask('GET', '/token/self', { token })).body).toMatchObject({ id, name: 't', ends: null });
  const listed = await ask('GET', '/token', { token: root });
  expect(JSON.stringify(listed.body)).toContain(id);
  expect(JSON.stringify(listed.body)).not.toContain(token.slice(id.length + 1));
  const rules = [{ access: 'read', key: 'a' }];
  expect((await ask('PATCH', `/token/${id}`, { token: root, body: { rules } })).body).toMatchObject({ id, rules });
  expect((await ask('GET', '/key', { token })).status).toBe(403);
  expect((await ask('DELETE', `/token/${id}`, { token: root })).status).toBe(200);
  expect(await ask('GET', '/key/a', { token })).toMatchObject({
    status: 401,
    headers: { 'www-authenticate': 'Bearer' },
  });
  expect((await ask('DELETE', `/token/${id}`, { token: root })).status).toBe(404);
  expect((await ask('DELETE', '/token/root', { token: root })).status).toBe(403);
});

test('no other token has the name of the root token', async () => {
  const body = { name: 'root', rules: [{ access: 'admin' }] };
  expect((await ask('POST', '/token', { token: root, body })).status).toBe(400);
});

test('the spelling of the header makes no difference, and other schemes do not count', async () => {
  for (const authorization of [`bearer ${root}`, `BEARER  ${root} `]) {
    expect((await ask('GET', '/token/self', { headers: { authorization } })).status).toBe(200);
  }
  for (const authorization of [root, `Basic ${root}`, `Bearer ${root}x`, `Bearer .${root}`, 'Bearer root.', '']) {
    expect((await ask('GET', '/key/a', { headers: { authorization } })).status).toBe(401);
  }
});

test('a browser reads with a cookie, and writes nothing with it', async () => {
  const { headers } = await ask('POST', '/session', { token: root });
  const [cookie = ''] = String(headers['set-cookie']).split(';');
  expect(String(headers['set-cookie'])).toMatch(/HttpOnly; SameSite=Strict$/);
  expect((await ask('GET', '/key', { headers: { cookie: `a=b; ${cookie}` } })).status).toBe(200);
  expect((await ask('PUT', '/key/a', { headers: { cookie }, body: 1 })).status).toBe(401);
  expect(String((await ask('DELETE', '/session')).headers['set-cookie'])).toContain('Max-Age=0');
});

test('before tokens are required everybody is let in, and an admin sees who would be refused', async () => {
  await ask('PUT', '/rights', { token: root, body: { required: false } });
  const token = await tokenFor('narrow', { access: 'read', prefix: 'a/' });
  expect((await ask('PUT', '/key/secret-key', { body: 1 })).status).toBe(200);
  expect((await ask('GET', '/key/secret-key', { token })).status).toBe(200);
  expect((await ask('GET', '/rights')).status).toBe(401);
  const { body } = await ask('GET', '/rights', { token: root });
  expect(body).toMatchObject({ required: false, hasRootToken: true });
  const [{ refused }] = body.nodes as [{ refused: { request: string; token: string | null }[] }];
  expect(refused).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ request: 'PUT /key', token: null }),
      expect.objectContaining({ request: 'GET /key', token: 'narrow' }),
    ]),
  );
  expect(JSON.stringify(body)).not.toContain('secret-key');
});

test('who tries many wrong tokens has to wait, and others do not', async () => {
  const statuses = new Set<number>();
  for (let attempt = 0; attempt < 40; attempt += 1) {
    statuses.add((await ask('GET', '/key/a', { token: `none.${attempt}` })).status);
  }
  expect(statuses).toContain(429);
  expect((await ask('GET', '/key', { token: root })).status).toBe(200);
});

describe('a node that does not know yet that tokens are required', () => {
  const secret = 's'.repeat(43);
  const actor = { tokenId: 'root', tokenName: 'root' };
  const token = {
    ...{ id: 't', name: 'app', digest: digestOf(secret), endsMs: null },
    rules: [{ access: 'write', prefix: 'app/' }] as const,
  };
  const byRoot = (command: Command): CommandEnvelope => ({ idempotency: null, command, actor });
  const rootToken = byRoot({ kind: 'rights', step: 'root', digest: digestOf(rootSecret), replaces: false });
  const required = byRoot({ kind: 'rights', step: 'require', required: true });
  const appToken = byRoot({ kind: 'rights', step: 'create', token });
  const missing = [rootToken, required, appToken];

  /** It learns that with whatever it hears of the leader. */
  async function lagging(unknown: readonly CommandEnvelope[] = missing): Promise<HttpHarness> {
    const node = await startHttp();
    node.store.apply({ index: 0, timeMs: 0, data: encodeCommand({ idempotency: null, command: putOf('app/a') }) });
    const rest = [...unknown];
    const catchUp = (): void => {
      for (const envelope of rest.splice(0)) {
        node.store.apply({ index: 0, timeMs: 0, data: encodeCommand(envelope) });
      }
    };
    const [read, propose] = [node.raft.read.bind(node.raft), node.raft.propose.bind(node.raft)];
    node.raft.read = (level, options) => {
      if (level !== 'stale') {
        catchUp();
      }
      return read(level, options);
    };
    node.raft.propose = (...command) => {
      catchUp();
      return propose(...command);
    };
    return node;
  }

  const putOf = (key: string): Command => ({
    kind: 'put',
    entries: [{ key, value: new TextEncoder().encode('1') }],
    condition: null,
  });

  test.each<[string, string, unknown]>([
    ['GET', '/key/app/a', null],
    ['GET', '/key?prefix=app/', null],
    ['GET', '/backup', null],
    ['PUT', '/key/app/a', 1],
    ['DELETE', '/key/app/a', null],
    ['POST', '/txn', { then: [{ op: 'get', key: 'app/a' }] }],
    ['POST', '/batch', { operations: [{ op: 'get', key: 'app/a' }] }],
    ['POST', '/batch', { operations: [{ op: 'delete', key: 'app/a' }] }],
    ['POST', '/lease', { ttl: '5s' }],
    ['POST', '/lock/app/l', { ttl: '5s' }],
    ['POST', '/join', { id: 'n9', httpAddr: 'nine.test:1', raftAddr: 'nine.test:2' }],
    ['DELETE', '/cluster/members/node01', null],
    ['POST', '/cluster/leader', null],
    ['POST', '/cluster/level', null],
    ['GET', '/watch?prefix=app/&wait=1ms', null],
  ])('%s %s: refuses whoever has no token, and lets an admin in', async (method, url, body) => {
    const statuses: number[] = [];
    const request = { method: method as 'GET', url, ...(body === null ? {} : { payload: JSON.stringify(body) }) };
    for (const authorization of [undefined, `Bearer t.${rootSecret}`, `Bearer ${root}`]) {
      const node = await lagging();
      const answer = await node.app.inject({
        ...request,
        headers: authorization === undefined ? {} : { authorization },
      });
      statuses.push(answer.statusCode);
      await node.close();
    }
    expect(statuses.slice(0, 2)).toEqual([401, 401]);
    expect([401, 403]).not.toContain(statuses[2]);
  });

  test('finds what an earlier attempt has done by a node that knew the token', async () => {
    const idempotency = { key: 'once', fingerprint: 'f', retentionMs: 10_000 };
    const earlier = { idempotency, command: putOf('app/b'), actor: { tokenId: 't', tokenName: 'app' } };
    const node = await lagging([rootToken, appToken, earlier]);
    const headers = { authorization: `Bearer t.${secret}`, 'idempotency-key': 'once' };
    const answer = await node.app.inject({ method: 'PUT', url: '/key/app/b', payload: '1', headers });
    // The fingerprint of that attempt is another one, so it was found.
    expect(answer.json()).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });
    await node.close();
  });

  test('lets a service reach its own keys', async () => {
    const node = await lagging();
    const headers = { authorization: `Bearer t.${secret}` };
    const put = (key: string) => node.app.inject({ method: 'PUT', url: `/key/${key}`, payload: '1', headers });
    expect([(await put('app/b')).statusCode, (await put('other')).statusCode]).toEqual([200, 403]);
    await node.close();
  });
});
