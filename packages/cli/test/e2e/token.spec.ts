import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { withServer } from '../../../../test/support/raftctl.js';

const id = 'abcdefghijkl';
const secret = 's'.repeat(43);
const paths: string[] = [];

/** It reports success for anything in place of an id. */
const server = createServer((request, response) => {
  paths.push(request.url?.split('?')[0] ?? '');
  response.setHeader('content-type', 'application/json').end('{}');
});

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));

afterAll(() => once(server.close(), 'close'));

function raftctl(args: readonly string[]): Promise<{ code: unknown; output: string; sent: string[] }> {
  const env = { RAFTDB_ENDPOINTS: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      ['packages/cli/dist/raftctl.js', ...args],
      { env, timeout: 30_000 },
      (error, out, errors) => {
        resolve({ code: error === null ? 0 : error.code, output: out + errors, sent: paths.splice(0) });
      },
    );
  });
}

describe.each(['token revoke', 'token allow --admin'])('raftctl %s', (command) => {
  const output = expect.not.stringContaining(secret);

  it('sends and prints only the id of a whole token', async () => {
    expect(await raftctl([...command.split(' '), `${id}.${secret}`])).toEqual({
      code: 0,
      output,
      sent: [`/token/${id}`],
    });
  });

  it.each(['-Vcdefghijkl', '--cdefghijkl'])('accepts the id %s', async (dashed) => {
    expect(await raftctl([...command.split(' '), dashed, '-o', 'json'])).toMatchObject({
      code: 0,
      sent: [`/token/${dashed}`],
    });
  });

  it('neither sends nor prints a bare secret', async () => {
    expect(await raftctl([...command.split(' '), secret])).toEqual({ code: 3, output, sent: [] });
  });
});

it('token list shows the expiry, and quotes prefixes as for a shell', async () => {
  const rules = [
    { access: 'write', prefix: 'app/' },
    { access: 'read', prefix: '' },
    { access: 'read', key: 'a' },
  ];
  const tokens = [{ id, name: 'app', rules, ends: '2031-01-01T00:00:00.000Z' }];
  await withServer(
    (_request, response) => response.end(JSON.stringify({ tokens })),
    async (endpoint) => {
      expect((await raftctl(['token', 'list', '--endpoints', endpoint])).output).toMatch(
        /write app\/, read "", read key a +2031-01-01/,
      );
    },
  );
});

it('token allow keeps a literal prefix that the token has, and refuses a new one', async () => {
  const tokens = [{ id, rules: [{ access: 'read', prefix: 'shop' }] }];
  await withServer(
    (_request, response) => response.end(JSON.stringify({ tokens })),
    async (endpoint) => {
      const allow = (...flags: string[]) => raftctl(['token', 'allow', id, ...flags, '--endpoints', endpoint]);
      expect(await allow('--read', 'shop', '--write', 'app/')).toMatchObject({ code: 0 });
      expect(await allow('--read', 'shop', '--write', 'app')).toMatchObject({ code: 2 });
    },
  );
});

it('token create retries with the same idempotency key', async () => {
  const keys: unknown[] = [];
  await withServer(
    ({ headers }, response) =>
      keys.push(headers['idempotency-key']) === 1 ? response.destroy() : response.end('{"token":"a.b"}'),
    async (endpoint) => {
      const run = await raftctl(['token', 'create', 'app', '--read', 'app/', '--endpoints', endpoint]);
      expect(run).toMatchObject({ code: 0 });
    },
  );
  expect(keys).toEqual([expect.any(String), keys[0]]);
});
