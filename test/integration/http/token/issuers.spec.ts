import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { refreshGapMs } from '../../../../src/services/jwt/issuer.js';
import { JwtVerifier } from '../../../../src/services/jwt/jwt-verifier.js';
import { until } from '../../../support/eventually.js';
import { newKey, TestIssuer } from '../../../support/http/test-issuer.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';
import { skipTime } from './skip-time.js';

const sub = 'system:serviceaccount:billing:worker';

let server: TestIssuer;
let node: TokenNode;
let folder: string;
/** The settings of `server` as an ordinary provider, and as the API server of Kubernetes. */
let provider: object;
let local: object;

beforeEach(async () => {
  server = await TestIssuer.start();
  folder = temporaryFolder();
  writeFileSync(join(folder, 'token'), 'own\n');
  writeFileSync(join(folder, 'ca.crt'), '');
  provider = { url: server.url, audience: 'raftdb' };
  local = { ...provider, serviceAccountDir: folder };
});

afterEach(async () => {
  jest.restoreAllMocks();
  await node.http.close();
  await server.stop();
});

/** Binds the service account to a token for each of `bound`, named after the issuer. */
async function start(issuers: Record<string, object>, bound = Object.keys(issuers)): Promise<void> {
  node = await TokenNode.start({ jwtIssuers: JSON.stringify(issuers) });
  for (const issuer of bound) {
    await node.bind({ issuer, subject: sub }, { name: issuer });
  }
  await reload();
}

async function reload(): Promise<void> {
  skipTime(refreshGapMs);
  await Promise.all(node.http.app.get(JwtVerifier).issuers.map((issuer) => issuer.refresh()));
}

function fromFile(name: string, { jwk }: ReturnType<typeof newKey>, url = server.url): object {
  const keysFile = join(folder, name);
  writeFileSync(keysFile, JSON.stringify({ keys: [jwk] }));
  return { url, audience: 'raftdb', keysFile };
}

function self(claims = {}, key = server.key) {
  skipTime(refreshGapMs);
  return node.send('GET', '/token/self', bearer(server.jwt({ sub, ...claims }, { key })));
}

/** The name of the JWT's token, or the status of its refusal. */
async function tokenOf(...jwt: Parameters<typeof self>): Promise<string | number> {
  const response = await self(...jwt);
  return response.json<{ name?: string }>().name ?? response.statusCode;
}

describe('the API server of Kubernetes', () => {
  test('alone gets the token of the node', async () => {
    await start({ local });
    expect(new Set(server.requests)).toEqual(
      new Set(['/.well-known/openid-configuration Bearer own', '/openid/v1/jwks Bearer own']),
    );
  });

  test('vouches for its service accounts under each of its names, and for nothing else', async () => {
    await start({ local });
    await node.bind({ issuer: 'local', subject: 'person' });
    const iss = `${server.url}/unannounced`;
    expect([await tokenOf(), await tokenOf({ iss })]).toEqual(['local', 'local']);
    expect(await tokenOf({ iss }, newKey())).toBe(401);
    expect(await tokenOf({ iss, aud: 'other' })).toBe(401);
    expect(await tokenOf({ iss, sub: 'person' })).toBe(401);
  });

  test('leaves a JWT to the issuer that it names, even if they share a key', async () => {
    const iss = `${server.url}/clone`;
    await start({ local, clone: fromFile('clone', server.key, iss) });
    expect([await tokenOf(), await tokenOf({ iss })]).toEqual(['local', 'clone']);
  });
});

test('another issuer has only one name, also for service accounts', async () => {
  await start({ provider });
  expect([await tokenOf(), await tokenOf({ iss: `${server.url}/other` })]).toEqual(['provider', 401]);
});

test('an empty key set in a file withdraws all keys', async () => {
  await start({ file: fromFile('file', server.key) });
  writeFileSync(join(folder, 'file'), '{"keys":[]}');
  await reload();
  expect(await tokenOf()).toBe(401);
});

describe('clusters with the same issuer name', () => {
  const [north, south] = [newKey(), newKey()];

  beforeEach(() => start({ north: fromFile('north', north), local, south: fromFile('south', south) }));

  test('are told apart by their keys, also by new ones', async () => {
    expect([await tokenOf({}, north), await tokenOf(), await tokenOf({}, south)]).toEqual(['north', 'local', 'south']);
    server.key = newKey();
    expect([await tokenOf(), await tokenOf({}, newKey())]).toEqual(['local', 401]);
  });

  test('do not share an outage', async () => {
    server.isDown = true;
    const rotated = newKey();
    fromFile('south', rotated);
    expect([await tokenOf({}, rotated), await tokenOf({}, newKey())]).toEqual(['south', 503]);
  });

  test('cannot be bound by their URL', async () => {
    const token = { name: 'any', rules: [{ access: 'admin' }], binding: { issuer: server.url, subject: sub } };
    expect((await node.send('POST', '/token', bearer(node.root), token)).body).toContain('north, local, south');
  });
});

describe('a node that starts while its issuer is down', () => {
  const probe = () => node.send('GET', '/readyz?verbose', {});

  beforeEach(() => {
    server.isDown = true;
  });

  test('closes the connections of those whom it cannot serve', async () => {
    await start({ provider });
    const { statusCode, headers } = await self();
    expect([statusCode, headers.connection]).toEqual([503, 'close']);
    expect((await node.send('GET', '/key', bearer(node.root))).headers.connection).not.toBe('close');
  });

  test('tells missing keys from outdated ones in its metrics', async () => {
    await start({ provider });
    const samples = [];
    for (const isDown of [true, false, true]) {
      server.isDown = isDown;
      // The first reload may join one that began earlier.
      await reload();
      await reload();
      const { body } = await node.send('GET', '/metrics', bearer(node.root));
      samples.push(body.match(/(?<=^raftdb_jwt_issuer_(has_keys|up)\{issuer="provider"\} )\d/gm)?.join());
    }
    expect(samples).toEqual(['0,0', '1,1', '1,0']);
  });

  test('becomes ready only with the keys for its service accounts, which it keeps trying to load', async () => {
    await start({ local });
    expect((await probe()).json()).toMatchObject({ status: 503, detail: expect.stringContaining('issuers') });
    server.isDown = false;
    await until(async () => (await probe()).statusCode === 200, 'the node is ready');
  });

  test('stays ready when the first service account is bound', async () => {
    await start({ local }, []);
    expect((await probe()).statusCode).toBe(200);
    await node.bind({ issuer: 'local', subject: sub });
    expect((await probe()).statusCode).toBe(200);
  });

  test('is ready without the keys of an external provider, and reports them', async () => {
    await start({ provider });
    expect((await probe()).json()).toMatchObject({
      status: 'ready',
      checks: expect.arrayContaining([{ name: 'issuers', ok: true, detail: 'keys of 0 of 1 loaded' }]),
    });
  });
});
