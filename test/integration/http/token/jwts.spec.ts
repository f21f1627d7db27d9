import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { TokenBucket } from 'limiter';
import { AuditLog } from '../../../../src/services/auth/audit-log.js';
import { identityName } from '../../../../src/services/jwt/identity.js';
import { refreshGapMs } from '../../../../src/services/jwt/issuer.js';
import { LockService } from '../../../../src/services/lock/lock.service.js';
import { decodeCommand, KeyValueStore } from '../../../../src/state-machine/index.js';
import { until } from '../../../support/eventually.js';
import { inSeconds, newKey, TestIssuer } from '../../../support/http/test-issuer.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';
import { skipTime } from './skip-time.js';

let issuer: TestIssuer;
let node: TokenNode;
let folder: string;

const rules = [{ access: 'write', prefix: '' }];
const self = (jwt: string) => node.send('GET', '/token/self', bearer(jwt));
const statusOf = async (jwt: string) => (await self(jwt)).statusCode;
const memberOfTeam = (sub: string) => bearer(issuer.jwt({ sub, groups: 'team' }));

async function start(ofIssuer = {}, settings = {}): Promise<void> {
  node = await TokenNode.start({ jwtIssuers: issuer.setting(ofIssuer), ...settings });
  await node.bind({ subject: 'app' }, { name: 'z-own', rules });
  await node.bind({ group: 'team' }, { name: 'team', rules });
}

beforeEach(async () => {
  issuer = await TestIssuer.start();
  folder = temporaryFolder();
});

afterEach(async () => {
  jest.restoreAllMocks();
  await node.http.close();
  await issuer.stop();
});

test.each([
  ['it has expired', 3 * 3_600_000],
  ['it is not valid yet', -3_600_000],
])('a node with a wrong clock says that %s, names its time, and locks nobody out', async (reason, skewMs) => {
  await start();
  const jwt = issuer.jwt({ nbf: inSeconds(0) });
  const time = new Date(Date.now() + skewMs);
  jest.spyOn(Date, 'now').mockReturnValue(time.getTime());
  for (let attempt = 0; attempt < 25; attempt += 1) {
    const { statusCode, headers, body } = await self(jwt);
    expect([statusCode, headers.connection]).toEqual([401, 'close']);
    expect(body).toContain(`The JWT was refused: ${reason}. The node's clock reads ${time.toISOString()}.`);
  }
});

test('the refusal of an expired secret names the time of the node', async () => {
  await start();
  const created = await node.send('POST', '/token', bearer(node.root), { name: 'brief', rules, ttl: '1h' });
  jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_700_000);
  expect((await self(created.json<{ token: string }>().token)).body).toContain("expired. The node's clock reads");
});

test('history and audit name the subject, and a read writes nothing', async () => {
  const auditFile = join(folder, 'audit');
  await start({}, { auditFile });
  const long = 'é '.repeat(100);
  const names = [identityName('sso', `${long}2`), identityName('sso', `${long}1`), 'sso:first'];
  for (const sub of ['first', `${long}1`, `${long}2`]) {
    await node.send('PUT', '/key/a', memberOfTeam(sub), 1);
  }
  const propose = jest.spyOn(node.http.raft, 'propose');
  const history = await node.send('GET', '/key/a?history=true', memberOfTeam('new'));
  expect(history.json()).toMatchObject({ changes: [...new Set(names)].map((token) => ({ token })) });
  expect(propose).not.toHaveBeenCalled();
  await node.http.app.get(AuditLog).onApplicationShutdown();
  expect(readFileSync(auditFile, 'utf8')).toContain('"name":"sso:first"');
});

test('leases and idempotency keys belong to the subject, across its JWTs and tokens', async () => {
  await start();
  const grant = async (sub: string) =>
    (await node.send('POST', '/lease', { ...memberOfTeam(sub), 'idempotency-key': 'k' }, { ttl: '1h' })).json<{
      lease: string;
    }>().lease;
  const lease = await grant('first');
  await node.bind({ subject: 'first' }, { rules });
  expect(await grant('first')).toBe(lease);
  expect(await grant('second')).not.toBe(lease);
  expect((await node.send('DELETE', `/lease/${lease}`, memberOfTeam('second'))).statusCode).toBe(403);
  expect((await node.send('DELETE', `/lease/${lease}`, memberOfTeam('first'))).statusCode).toBe(200);
});

test('the token of the subject comes first, then those of its groups by name', async () => {
  await start();
  await node.bind({ group: 'admins' }, { name: 'admins' });
  const groups = ['team', 'admins'];
  expect((await self(issuer.jwt({ groups }))).json()).toMatchObject({ name: 'z-own', identity: 'sso:app' });
  expect((await self(issuer.jwt({ groups, sub: 'other' }))).json()).toMatchObject({ name: 'admins' });
  expect((await self(issuer.jwt({ sub: 'other' }))).body).toContain('no token is bound to its subject');
});

test.each(['revoked', 'expired'] as const)(
  'a subject whose token is %s does not get that of its group until it is unbound',
  async (ending) => {
    await start();
    const id = await node.bind({ subject: 'first' }, { ttl: '1m', rules: [{ access: 'read', prefix: 'public/' }] });
    const write = () => node.send('PUT', '/key/a', memberOfTeam('first'), 1);
    await node.end(id, ending);
    expect((await write()).json()).toMatchObject({
      status: 401,
      detail: expect.stringContaining(`revoke ${id} --unbind`),
    });
    expect((await node.send('DELETE', `/token/${id}`, bearer(node.root))).statusCode).toBe(200);
    expect((await node.send('GET', '/token', bearer(node.root))).json()).toMatchObject({
      tokens: expect.arrayContaining([expect.objectContaining({ id, revoked: true })]),
    });
    expect((await write()).statusCode).toBe(401);

    await node.send('DELETE', `/token/${id}?unbind=true`, bearer(node.root));
    expect((await write()).statusCode).toBeLessThan(300);
  },
);

test('below level 10, a subject moves to a group only by unbinding, with a command that the last release reads', async () => {
  node = await TokenNode.start({ jwtIssuers: issuer.setting() }, 9);
  const revoke = async (id: string) => (await node.send('DELETE', `/token/${id}`, bearer(node.root))).statusCode;
  expect(await revoke(await node.bind({ subject: 'first' }))).toBe(200);
  await node.bind({ group: 'team' });
  const [rotated, id] = [await node.bind({ subject: 'first' }), await node.bind({ subject: 'first' })];
  expect([await revoke(rotated), await revoke(id)]).toEqual([200, 409]);

  const propose = jest.spyOn(node.http.raft, 'propose');
  expect((await node.send('DELETE', `/token/${id}?unbind=true`, bearer(node.root))).statusCode).toBe(200);
  expect(propose.mock.calls.map(([data]) => decodeCommand(data).command)).toEqual([
    { kind: 'rights', step: 'remove', id },
  ]);
});

test('a 401 lists the first groups of the JWT', async () => {
  await start();
  const detailFor = async (groups: string[]) =>
    (await self(issuer.jwt({ sub: 'other', groups }))).json<{ detail: string }>().detail;
  expect(await detailFor([])).toContain('it has no groups');
  expect(await detailFor(['/team', 'staff'])).toContain('groups "/team", "staff".');
  expect(await detailFor(Array.from({ length: 200 }, (_, index) => `g${index}`))).toContain('"g19" and 180 more.');
});

test.each<[string, string, unknown]>([
  ['GET', '/key/a', undefined],
  ['GET', '/watch?key=a', undefined],
  ['GET', '/token', undefined],
  ['POST', '/batch', { operations: [{ op: 'get', key: 'a' }] }],
  ['PUT', '/key/a', 1],
  ['POST', '/batch', { operations: [{ op: 'put', key: 'a', value: 1 }] }],
])('the 403 of %s %s with %j names the token that was chosen among the groups', async (method, path, body) => {
  await start();
  await node.bind({ group: 'guests' }, { name: 'guests', rules: [{ access: 'read', key: 'other' }] });
  const member = bearer(issuer.jwt({ sub: 'first', groups: ['team', 'guests'] }));
  expect((await node.send(method, path, member, body)).body).toContain('sso:first uses the token guests.');
});

test('a session ends when its subject gets a token, and never gains the permissions of that', async () => {
  await start();
  const subject = 'é '.repeat(60);
  const cookie = `raftdb-session=${await node.session(issuer.jwt({ sub: subject, groups: 'team' }))}`;
  const id = await node.bind({ subject }, { ttl: '1m' });
  expect((await node.send('GET', '/token/self', { cookie })).statusCode).toBe(401);
  await node.end('', 'expired');
  expect((await node.send('GET', '/token/self', { cookie })).statusCode).toBe(401);
  await node.apply({ kind: 'rights', step: 'unbind', id });
  expect((await node.send('GET', '/token/self', { cookie })).json()).toMatchObject({ name: 'team' });
});

test('a waiter gets its lock after its subject has moved to another token', async () => {
  await start();
  const id = await node.bind({ subject: 'first' }, { rules });
  const { fence } = (await node.send('POST', '/lock/job', bearer(node.root), { ttl: '1h' })).json<{ fence: number }>();
  const waiting = node.send('POST', '/lock/job?wait=60s', memberOfTeam('first'), { ttl: '1h' });
  await until(() => node.http.app.get(LockService).waitingCount === 1, 'the request waits');
  await node.apply({ kind: 'rights', step: 'unbind', id });
  // After a tenth of the TTL, the node confirms a grant in the name of the waiter.
  skipTime(600_000);
  await node.send('DELETE', `/lock/job?fence=${fence}`, bearer(node.root));
  expect((await waiting).statusCode).toBe(200);
});

test.each(['propose', 'proposeOwn'] as const)(
  'a lease stays usable if its subject moves to another token during %s',
  async (step) => {
    await start();
    const id = await node.bind({ subject: 'first' }, { rules });
    const member = memberOfTeam('first');
    const { lease } = (await node.send('POST', '/lease', member, { ttl: '1h' })).json<{ lease: string }>();
    const { raft } = node.http;
    jest.spyOn(raft, step).mockImplementationOnce(async (data, options) => {
      await node.apply({ kind: 'rights', step: 'unbind', id });
      return raft[step](data, options);
    });
    const response = await (step === 'propose'
      ? node.send('PUT', `/key/a?lease=${lease}`, member, 1)
      : node.send('POST', `/lease/${lease}/keepalive`, member));
    expect(response.statusCode).toBe(200);
  },
);

test("each subject gets the limit of its token's name, which a new JWT does not escape", async () => {
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  await start({}, { clientOverrides: ['team:requests=1'] });
  const read = async (sub: string) => (await node.send('GET', '/key', memberOfTeam(sub))).statusCode;
  expect([await read('first'), await read('first')]).toEqual([200, 429]);
  expect([await read('second'), await read('second')]).toEqual([200, 429]);
  await node.bind({ subject: 'first' }, { rules });
  expect(await read('first')).toBe(200);
});

test('a new key is accepted at once, at a bounded rate of refreshes and from no address in a JWT', async () => {
  await start();
  const sinceMs = performance.now();
  expect(await statusOf(issuer.jwt())).toBe(200);
  [issuer.otherKeys, issuer.key] = [[issuer.key.jwk], newKey()];
  const key = newKey();
  const foreign = issuer.jwt(
    {},
    { key, header: { jwk: key.jwk, jku: `${issuer.url}/named`, x5u: `${issuer.url}/named` } },
  );
  const jwts = [issuer.jwt(), issuer.jwt({}, { header: { kid: undefined } }), ...Array<string>(30).fill(foreign)];
  // Half of each gap remains to be observed. All of it would leave a request little time for the refresh itself.
  skipTime(refreshGapMs / 2);
  expect(await Promise.all(jwts.map(statusOf))).toEqual(jwts.map((jwt) => (jwt === foreign ? 401 : 200)));
  skipTime(refreshGapMs / 2);
  expect(await statusOf(foreign)).toBe(401);
  expect(issuer.requests).not.toContain('/named');
  expect(issuer.requests.length / 2).toBeLessThanOrEqual(1.1 + (performance.now() - sinceMs) / refreshGapMs);
});

test('while the issuer is down, known keys work and others can be retried', async () => {
  issuer.isDown = true;
  await start();
  expect(await statusOf(issuer.jwt())).toBe(503);
  issuer.isDown = false;
  skipTime(refreshGapMs);
  expect(await statusOf(issuer.jwt())).toBe(200);
  issuer.isDown = true;
  skipTime(refreshGapMs);
  expect([await statusOf(issuer.jwt({}, { key: newKey() })), await statusOf(issuer.jwt())]).toEqual([503, 200]);
});

test('a discovery document of another issuer is not used', async () => {
  issuer.metadata = { issuer: `${issuer.url}/other` };
  await start();
  expect(await statusOf(issuer.jwt())).toBe(503);
});

test('keys can come from a file, and an email address counts once it is verified', async () => {
  const keysFile = join(folder, 'keys.json');
  writeFileSync(keysFile, `\ufeff${JSON.stringify({ keys: [issuer.key.jwk] })}\r\n`, 'utf16le');
  await start({ keysFile, subjectClaim: 'email' });
  expect(await statusOf(issuer.jwt({ sub: '1', email: 'app' }))).toBe(401);
  expect(await statusOf(issuer.jwt({ sub: '1', email: 'app', email_verified: true }))).toBe(200);
  expect(issuer.requests).toEqual([]);
});

test('a file of keys may be in big-endian UTF-16', async () => {
  const keysFile = join(folder, 'keys.json');
  writeFileSync(keysFile, Buffer.from(`\ufeff${JSON.stringify({ keys: [issuer.key.jwk] })}`, 'utf16le').swap16());
  await start({ keysFile });
  expect(await statusOf(issuer.jwt())).toBe(200);
});

test('a file of keys in UTF-16 without a byte order mark is logged with its path and the cause', async () => {
  const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
  const keysFile = join(folder, 'keys.json');
  writeFileSync(keysFile, JSON.stringify({ keys: [issuer.key.jwk] }), 'utf16le');
  await start({ keysFile });
  expect(await statusOf(issuer.jwt())).toBe(503);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining(`${keysFile} is not text in UTF-8`));
});

test('a binding survives a snapshot, has no secret, and needs a configured issuer', async () => {
  await start();
  const loaded = new KeyValueStore();
  const reader = loaded.startRestore();
  for (const piece of node.http.store.snapshot()) {
    reader.add(piece);
  }
  reader.finish();
  const bindings = [...loaded.peek().auth.tokens.all()].map(({ binding }) => binding);
  expect(new Set(bindings)).toEqual(
    new Set([undefined, { issuer: 'sso', subject: 'app' }, { issuer: 'sso', group: 'team' }]),
  );
  const create = async (name: string): Promise<unknown> =>
    (
      await node.send('POST', '/token?timeout=50ms', bearer(node.root), {
        name: 'n',
        rules,
        binding: { issuer: name, group: 'g' },
      })
    ).json();
  expect(await create(issuer.url)).toMatchObject({ token: '', binding: { issuer: 'sso' } });
  expect(await create('other')).toMatchObject({ code: 'INVALID_PARAMETER' });
});
