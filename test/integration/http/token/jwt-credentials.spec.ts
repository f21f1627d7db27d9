import { createHmac, randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, jest, test } from '@jest/globals';
import { refreshGapMs } from '../../../../src/services/jwt/issuer.js';
import { JwtVerifier } from '../../../../src/services/jwt/jwt-verifier.js';
import { inSeconds, newKey, TestIssuer } from '../../../support/http/test-issuer.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { roleCheckOf } from './roles.js';
import type { Role } from './roles.js';
import { skipTime } from './skip-time.js';

let issuer: TestIssuer;
let node: TokenNode;
let expectRole: ReturnType<typeof roleCheckOf>;
let verifier: JwtVerifier;

beforeAll(async () => {
  issuer = await TestIssuer.start();
  node = await TokenNode.start({ jwtIssuers: issuer.setting() });
  expectRole = roleCheckOf(node);
  verifier = node.http.app.get(JwtVerifier);
  await node.bind({ subject: 'app' });
});

beforeEach(() => {
  skipTime(refreshGapMs);
  // A JWT with an unknown key would wait for the next refresh at each operation.
  for (const each of verifier.issuers) {
    const refresh = each.refresh.bind(each);
    let refreshed: Promise<boolean> | undefined;
    jest.spyOn(each, 'refresh').mockImplementation(() => (refreshed ??= refresh()));
  }
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(async () => {
  await node.http.close();
  await issuer.stop();
});

function signedWithPublicKey(): string {
  const signed = issuer.jwt({}, { header: { alg: 'HS256' } }).replace(/\.[^.]*$/, '');
  return `${signed}.${createHmac('sha256', JSON.stringify(issuer.key.jwk)).update(signed).digest('base64url')}`;
}

async function afterUse(change: (jwt: string) => Promise<string> | string): Promise<string> {
  const jwt = issuer.jwt();
  await node.session(jwt);
  return change(jwt);
}

async function rotate(jwt: string, { keepsOldKey }: { keepsOldKey: boolean }): Promise<string> {
  issuer.otherKeys = keepsOldKey ? [issuer.key.jwk] : [];
  issuer.key = newKey();
  await verifier.run();
  return jwt;
}

describe.each([true, false])('every operation, tokens required: %s', (required) => {
  test.each<[string, Role, () => string | Promise<string>]>([
    ['of an issuer whose clock is a little ahead', 'admin', () => issuer.jwt({ nbf: inSeconds(30) })],
    ['for another audience', 'nobody', () => issuer.jwt({ aud: 'other' })],
    ['without an audience', 'nobody', () => issuer.jwt({ aud: undefined })],
    ['of another issuer', 'nobody', () => issuer.jwt({ iss: `${issuer.url}/other` })],
    ['without a signature', 'nobody', () => issuer.jwt({}, { header: { alg: 'none' } }).replace(/[^.]*$/, '')],
    ['signed by HMAC with the public key', 'nobody', signedWithPublicKey],
    [
      'signed by another key with the same id',
      'nobody',
      () => issuer.jwt({}, { key: { ...newKey(), jwk: issuer.key.jwk } }),
    ],
    [
      'with the signature of a cached one',
      'nobody',
      () => afterUse((jwt) => issuer.jwt({ jti: '2' }).slice(0, -86) + jwt.slice(-86)),
    ],
    ['that has just expired', 'nobody', () => issuer.jwt({ exp: inSeconds(-1) })],
    ['that never expires', 'nobody', () => issuer.jwt({ exp: undefined })],
    ['that is not valid yet', 'nobody', () => issuer.jwt({ nbf: inSeconds(600) })],
    ['that is not bound', 'nobody', () => issuer.jwt({ sub: 'other', groups: ['app'] })],
    [
      'whose key was rotated and is still published',
      'admin',
      () => afterUse((jwt) => rotate(jwt, { keepsOldKey: true })),
    ],
    ['whose key was withdrawn', 'nobody', () => afterUse((jwt) => rotate(jwt, { keepsOldKey: false }))],
  ])('a JWT %s is %s', async (_name, role, make) => {
    await expectRole(bearer(await make()), () => role, required);
  });

  test.each([
    ['valid', 'admin', { access: 'admin' }, null, 7200],
    ['valid', 'writer', { access: 'write', prefix: '' }, null, 7200],
    ['valid', 'reader', { access: 'read', prefix: '' }, null, 7200],
    ['revoked', 'nobody', { access: 'admin' }, 'revoked', 7200],
    ['narrowed', 'stranger', { access: 'admin' }, 'narrowed', 7200],
    ['of an expired token', 'nobody', { access: 'admin' }, 'expired', 7200],
    ['expired after use', 'nobody', { access: 'admin' }, 'expired', 600],
  ] as const)('a JWT and its cookie, %s: %s', async (_name, role, rule, ending, seconds) => {
    const group = randomUUID();
    const id = await node.bind({ group }, { rules: [rule], ttl: seconds === 600 ? '1d' : '1h' });
    const jwt = issuer.jwt({ sub: 'member', groups: ['other', group], exp: inSeconds(seconds) });
    const session = await node.session(jwt);
    await (ending && node.end(id, ending));
    await expectRole(bearer(jwt), () => role, required);
    await expectRole(
      { cookie: `raftdb-session=${session}` },
      (method) => (/GET|HEAD/.test(method) ? role : 'nobody'),
      required,
    );
    await expectRole({ cookie: `raftdb-session=${session.replace('~', '~1')}` }, () => 'nobody', required);
    await expectRole(bearer(session), () => 'nobody', required);
  });
});
