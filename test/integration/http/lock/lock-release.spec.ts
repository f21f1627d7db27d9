import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { digestOf } from '../../../../src/services/auth/credentials.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { asking, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

const secret = 'a'.repeat(32);
const root = { authorization: `Bearer root.${secret}` };

describe('a release', () => {
  let http: HttpHarness;
  let owner: typeof root;
  let lease: string;
  let releasePath: string;
  const ask = asking(() => http);

  async function token(name: string, ...prefixes: string[]) {
    const rules = ['locks/', ...prefixes].map((prefix) => ({ prefix, access: 'write' }));
    const { body } = await ask('POST', '/token', { name, rules }, root);
    return { authorization: `Bearer ${String(body.token)}` };
  }

  const statusOf = async (path: string) => (await ask('GET', path, undefined, root)).status;
  const bindKey = () => ask('PUT', `/key/billing/worker?lease=${lease}`, 1, owner);

  beforeEach(async () => {
    http = await startHttp();
    const command = { kind: 'rights', step: 'root', digest: digestOf(secret), replaces: false } as const;
    http.store.apply({ index: 0, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
    owner = await token('billing', 'billing/');
    const { body } = await ask('POST', '/lock/locks/job', { ttl: '1m' }, owner);
    lease = String(body.lease);
    releasePath = `/lock/locks/job?fence=${String(body.fence)}`;
  });

  afterEach(() => http.close());

  test.each([
    ['shop', false],
    ['billing', true],
  ])('is refused to a token named %s that may not delete the keys of the lease', async (name, seesKey) => {
    await bindKey();
    const { status, body } = await ask('DELETE', releasePath, undefined, await token(name));
    expect([status, body.code, JSON.stringify(body).includes('billing/worker')]).toEqual([403, 'FORBIDDEN', seesKey]);
    expect([await statusOf('/key/billing/worker'), await statusOf('/lock/locks/job')]).toEqual([200, 200]);
  });

  test.each(['shop', 'billing'])('deletes the keys of the lease for a token named %s that may', async (name) => {
    await bindKey();
    expect((await ask('DELETE', releasePath, undefined, await token(name, 'billing/'))).status).toBe(200);
    expect(await statusOf('/key/billing/worker')).toBe(404);
  });

  test('of a lock without further keys needs only the permission for the lock', async () => {
    expect((await ask('DELETE', releasePath, undefined, await token('shop'))).status).toBe(200);
    expect(await statusOf(`/lease/${lease}`)).toBe(404);
  });

  test('does not grant the lock to the lease of another lock that has stopped waiting', async () => {
    const { body } = await ask('POST', '/lock/locks/inner', { ttl: '1m' }, root);
    expect((await ask('POST', '/lock/locks/inner?wait=1ms', { lease }, owner)).status).toBe(409);
    await ask('DELETE', `/lock/locks/inner?fence=${String(body.fence)}`, undefined, root);
    expect([await statusOf('/lock/locks/inner'), await statusOf('/lock/locks/job')]).toEqual([404, 200]);
  });

  test('of a second lock on the same lease keeps the first one', async () => {
    const { body } = await ask('POST', '/lock/locks/inner', { lease }, owner);
    expect((await ask('DELETE', `/lock/locks/inner?fence=${String(body.fence)}`, undefined, owner)).status).toBe(200);
    expect([await statusOf('/lock/locks/inner'), await statusOf('/lock/locks/job')]).toEqual([404, 200]);
  });
});
