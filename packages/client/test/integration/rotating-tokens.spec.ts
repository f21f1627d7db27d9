import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../../../../test/support/eventually.js';
import { startNode } from '../../../../src/index.js';
import type { RunningNode } from '../../../../src/index.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { inSeconds, TestIssuer } from '../../../../test/support/http/test-issuer.js';
import { openClient } from '../../../cli/src/connection.js';
import { syncTokens } from '../../../cli/src/rollout/sync-tokens.js';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions, LockPage, TokenList } from '../../src/index.js';

const secret = 's'.repeat(40);
const folder = mkdtempSync(join(tmpdir(), 'raftdb-rotation-'));
const tokenFile = join(folder, 'token');
const clients: RaftdbClient[] = [];
const tokenOf = (subject: string, prefix = '') =>
  ({ name: subject, binding: { issuer: 'sso', subject }, rules: [{ access: 'write', prefix }] }) as const;

let issuer: TestIssuer;
let node: RunningNode;
let admin: RaftdbClient;

function connect(options: Partial<ClientOptions>): RaftdbClient {
  const client = new RaftdbClient({ endpoints: node.url, timeoutMs: 60_000, ...options });
  clients.push(client);
  return client;
}

/** Writes the next JWT, and lets the former one expire. */
function rotate(): void {
  jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 120_000);
  writeFileSync(tokenFile, `${issuer.jwt({ exp: inSeconds(100) })}\r\n`);
}

beforeAll(async () => {
  issuer = await TestIssuer.start();
  writeFileSync(join(folder, 'root'), secret);
  node = await startNode({ rootTokenFile: join(folder, 'root'), jwtIssuers: issuer.setting(), dialBackoffMaxMs: 10 });
  admin = connect({ token: `root.${secret}` });
  await admin.request('POST', '/token', { body: tokenOf('app') });
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await node.stop();
  await issuer.stop();
  rmSync(folder, { recursive: true });
});

it('keeps a watch, a lease, a lock, a lock wait and a burst across the expiry of a JWT', async () => {
  rotate();
  const waitRefused = new Deferred<number>();
  const store = connect({ tokenFile, timeoutMs: 600_000 });
  const rival = connect({
    tokenFile,
    timeoutMs: 600_000,
    onAttempt: ({ status }) => {
      if (status === 401) {
        waitRefused.resolve(status);
      }
    },
  });
  const [events, lease] = [store.watch({ keys: 'watched' }), await store.lease('1h')];
  const burst = () =>
    Promise.all(Array.from({ length: 100 }, (_, index) => store.put(`k${index}`, 1, { lease: lease.id })));
  await burst();
  const { next } = await store.lock('l', { ttl: '1h' }, async (held) => {
    const turn = rival.lock('l', { ttl: '1h' }, () => 'granted');
    await eventually(async () => (await admin.request<LockPage>('GET', '/lock')).locks[0]?.waiters === 1, {
      failure: () => 'nobody waits',
      timeoutMs: 60_000,
    });
    rotate();
    await admin.put('watched', 1);
    await Promise.all([burst(), waitRefused.promise]);
    await held.put('watched', 2);
    return { next: turn };
  });
  expect(await next).toBe('granted');
  expect([await events.next(), await events.next()]).toMatchObject(
    [1, 2].map((value) => ({ value: { changes: [{ value }] } })),
  );
});

it('ends a watch whose JWT expires without a successor', async () => {
  const events = connect({ token: issuer.jwt({ exp: inSeconds(100) }) }).watch({ keys: 'none', initial: true });
  await events.next();
  rotate();
  await expect(events.next()).rejects.toThrow('it has expired');
});

it('continues a lock wait for the time that is left, over several rotations', async () => {
  rotate();
  const transport = new FetchTransport();
  const send = transport.send.bind(transport);
  const waitsMs: number[] = [];
  jest.spyOn(transport, 'send').mockImplementation((request) => {
    const [, ms] = /wait=(\d+)/.exec(request.path) ?? [];
    if (ms !== undefined && waitsMs.push(Number(ms)) < 4) {
      rotate();
    }
    return send(request);
  });
  const waiter = connect({ tokenFile, transport, timeoutMs: 600_000 });
  await expect(
    admin.lock('w', { ttl: '1h' }, () => waiter.lock('w', { waitMs: 60_000 }, () => 0)),
  ).rejects.toMatchObject({ code: 'LOCKED' });
  // The rotations take minutes, so the first attempt with a valid token only gets the log time.
  expect(waitsMs).toEqual([20_000, 1, 1, 1, 1]);
});

it('does not rely on a read of the token that began before its refusal', async () => {
  const first = issuer.jwt({ exp: inSeconds(100) });
  const [slowRead, token] = [new Deferred<string>(), jest.fn<() => string | Promise<string>>(() => issuer.jwt())];
  token.mockReturnValueOnce(first).mockReturnValueOnce(slowRead.promise);
  const store = connect({ token, onAttempt: ({ status }) => status === 401 && setImmediate(slowRead.resolve, first) });
  await store.put('a', 1);
  rotate();
  await expect(store.put('a', 2)).resolves.toHaveProperty('revision');
});

it('ends a watch when a narrower token takes precedence', async () => {
  await admin.request('POST', '/token', { body: { ...tokenOf('app'), binding: { issuer: 'sso', group: 'team' } } });
  const events = connect({ token: issuer.jwt({ sub: 'member', groups: ['team'] }) }).watch({
    keys: 'a',
    initial: true,
  });
  await events.next();
  await admin.request('POST', '/token', { body: { ...tokenOf('member', 'own/'), name: 'app' } });
  await admin.put('a', 'secret');
  await expect(events.next()).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

it('takes the root token file of the nodes', async () => {
  await expect(connect({ tokenFile: join(folder, 'root') }).request('GET', '/token/self')).resolves.toMatchObject({
    name: 'root',
  });
});

it('leaves room for a long JWT in the request of a long watch', async () => {
  const keys = Array.from({ length: 330 }, (_, index) => `long/${String(index).padStart(35, '0')}`);
  await admin.putMany({ [keys[7] ?? '']: 1, [`${keys[7]}/unwatched`]: 2 });
  const events = connect({ token: issuer.jwt({ padding: 'x'.repeat(1500) }) }).watch({ keys, initial: true });
  expect((await events.next()).value).toMatchObject({ items: [{ key: keys[7] }] });
});

it('raftctl reads its token file again', async () => {
  rotate();
  const client = openClient({ endpoints: node.url, tokenFile });
  clients.push(client);
  await client.put('a', 1);
  rotate();
  await expect(client.put('a', 2)).resolves.toHaveProperty('revision');
});

it('outlasts a function that fails, and gives up on one whose tokens are all refused', async () => {
  const token = jest.fn(() => Promise.resolve(issuer.jwt())).mockRejectedValueOnce(new Error('down'));
  await expect(connect({ token }).put('a', 1)).resolves.toHaveProperty('revision');
  const refused = connect({ token: () => issuer.jwt({ aud: 'other' }) }).put('a', 1);
  await expect(refused).rejects.toMatchObject({ code: 'UNAUTHENTICATED', mayHaveHappened: false });
  const hanging = connect({ token: () => new Promise(() => undefined), timeoutMs: 200 }).put('a', 1);
  await expect(hanging).rejects.toMatchObject({
    message: expect.stringContaining('has not returned'),
    mayHaveHappened: false,
  });
  expect(() => connect({ tokenFile: join(folder, 'none') })).toThrow('ENOENT');
});

it("the chart's hook changes and removes its own tokens alone", async () => {
  const lines: string[] = [];
  await syncTokens(admin, [tokenOf('same'), tokenOf('changed'), tokenOf('removed')], () => undefined);
  const wanted = [tokenOf('refused', '\0'), tokenOf('same'), tokenOf('changed', 'a/'), tokenOf('new one')];
  await expect(syncTokens(admin, wanted, (line) => lines.push(line))).rejects.toThrow('prefix');
  expect(lines).toEqual(['Changed helm:changed', 'Created helm:new_one', 'Revoked helm:removed']);
  const { tokens } = await admin.request<TokenList>('GET', '/token');
  expect([...new Set(tokens.map(({ name }) => name))].sort()).toEqual([
    'app',
    'helm:changed',
    'helm:new_one',
    'helm:same',
    'root',
  ]);
  await expect(connect({ token: issuer.jwt({ sub: 'changed' }) }).put('b', 1)).rejects.toMatchObject({
    code: 'FORBIDDEN',
  });
});
