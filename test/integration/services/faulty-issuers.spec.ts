import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { Issuer, refreshGapMs } from '../../../src/services/jwt/issuer.js';
import { verifyJwt } from '../../../src/services/jwt/verify-jwt.js';
import { newKey, TestIssuer } from '../../support/http/test-issuer.js';
import { skipTime } from '../http/token/skip-time.js';

let provider: TestIssuer;
let faulty: Server;
let issuer: Issuer;
let stopping: AbortController;
let logged: Promise<unknown>;

const verify = (key = provider.key, header = {}) => verifyJwt(provider.jwt({}, { key, header }), [issuer]);
const setOf = (keys: unknown[]) => JSON.stringify({ keys });

beforeEach(async () => {
  // The limits of the issuer pass only when a test says so.
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'performance'] });
  logged = new Promise((resolve) => jest.spyOn(Logger.prototype, 'warn').mockImplementation(resolve));
  jest.spyOn(Logger.prototype, 'log').mockReturnValue();
  provider = await TestIssuer.start();
  faulty = createServer().listen(0, '127.0.0.1');
  await once(faulty, 'listening');
  stopping = new AbortController();
  issuer = new Issuer({ name: 'sso', url: provider.url, audience: 'raftdb' }, stopping.signal);
  skipTime(0);
  await issuer.refresh();
  provider.metadata = { jwks_uri: `http://127.0.0.1:${(faulty.address() as AddressInfo).port}` };
  skipTime(refreshGapMs);
});

afterEach(async () => {
  stopping.abort();
  jest.restoreAllMocks();
  jest.useRealTimers();
  faulty.close().closeAllConnections();
  await provider.stop();
});

test.each([
  ['an error', 'status 500', 500, '{}'],
  ['a web page', 'JSON', 200, '<html>'],
  ['other JSON', 'not a JWK set', 200, 'null'],
  ['no keys', 'no usable', 200, setOf([])],
  ['broken keys', 'no usable', 200, setOf([{}, { kty: 'RSA', n: 'AQAB', e: 'AQAB' }, { ...newKey().jwk, x: 'AA' }])],
  ['an encryption key', 'no usable', 200, setOf([{ ...newKey().jwk, use: 'enc' }])],
  ['thousands of keys', 'more than 1000 keys', 200, setOf(Array(3000).fill(newKey().jwk))],
  ['megabytes', 'bytes', 200, ' '.repeat(2 ** 21)],
])('known keys outlast an issuer that returns %s', async (_name, reason, status, body) => {
  faulty.on('request', (_request, response) => response.writeHead(status).end(body));
  expect(await verify(newKey())).toMatchObject({ code: 'NOT_READY', detail: expect.stringContaining('issuer sso') });
  expect(await logged).toContain(reason);
  expect(await verify()).toHaveProperty('identity');
});

test.each(['hangs', 'trickles'])('requests do not pile up behind an issuer that %s', async (fault) => {
  const timeout = new AbortController();
  jest.spyOn(AbortSignal, 'timeout').mockReturnValue(timeout.signal);
  const first = verify(newKey());
  const [, response] = (await once(faulty, 'request')) as [unknown, ServerResponse];
  if (fault === 'trickles') {
    await new Promise((resolve) => response.write('{', resolve));
  }
  expect(await verify()).toHaveProperty('identity');
  jest.advanceTimersByTime(4000);
  expect(await first).toMatchObject({ code: 'NOT_READY' });
  expect(await Promise.race([verify(newKey()), nextTurn()])).toMatchObject({ code: 'NOT_READY' });
  timeout.abort();
  await once(response, 'close');
  expect(await logged).toContain('no response within');
  expect(provider.requests).toHaveLength(3);
});

test('a JWT without a key id is not checked against every key of a large set', async () => {
  faulty.on('request', (_request, response) => response.end(setOf(Array(500).fill(newKey().jwk))));
  const checks = jest.spyOn(crypto.subtle, 'verify');
  expect(await verify(newKey(), { kid: undefined })).toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(checks.mock.calls.length).toBeLessThan(50);
});

test('verified JWTs stay cached when an issuer recovers with the same keys', async () => {
  const { keys } = issuer;
  provider.metadata = {};
  for (const isDown of [true, false]) {
    provider.isDown = isDown;
    skipTime(refreshGapMs);
    expect(await issuer.refresh()).toBe(!isDown);
  }
  expect(issuer.keys).toBe(keys);
});
