import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { patienceMs, until } from '../../../../test/support/eventually.js';
import { freePorts } from '../../../../test/support/ports.js';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import { scriptedRuntime } from '../support/scripted-client.js';

/** Addresses, or the code of an error. The lookup of another name hangs. The resolver outlives a test, so each has its own names. */
let names: Record<string, readonly string[] | string>;
let lookups: string[];
let port: number;
let client: RaftdbClient;
const servers: Server[] = [];

beforeEach(async () => {
  [names, lookups] = [{}, []];
  [port = 0] = await freePorts(1);
  jest.spyOn(dns, 'lookup').mockImplementation((name: string, ...rest: unknown[]) => {
    const [found, done] = [name.endsWith('.test') ? names[name] : [name], rest.at(-1) as () => void];
    lookups.push(name);
    if (typeof found === 'string') {
      process.nextTick(done, Object.assign(new Error(`getaddrinfo ${found} ${name}`), { code: found }));
    } else if (found !== undefined) {
      const all = found.map((address) => ({ address, family: 4 }));
      process.nextTick(done, null, (rest[0] as { all?: boolean }).all === true ? all : found[0], 4);
    }
  });
});

afterEach(async () => {
  await client.close();
  servers.splice(0).forEach((server) => server.close());
  jest.restoreAllMocks();
});

/** It closes each connection, so that every request needs an address. */
async function serve(address: string, state: 'running' | 'frozen' = 'running') {
  const server = createServer((_request, response) => {
    if (state === 'running') {
      response.setHeader('connection', 'close').end(JSON.stringify({ address, degraded: true }));
    }
  });
  servers.push(server);
  await once(server.listen(port, address), 'listening');
  return server;
}

function connect(...hosts: string[]) {
  const runtime = { ...scriptedRuntime(), random: () => 0 };
  client = new RaftdbClient({ endpoints: hosts.map((host) => `${host}:${port}`), runtime });
}

const responder = async (timeoutMs?: number) =>
  (await client.request<{ address: string }>('GET', '/status', { timeoutMs })).address;

it('a burst of calls shares one lookup, and succeeds although that hangs', async () => {
  await serve('127.0.0.1');
  names = { 'burst.test': ['127.0.0.1'] };
  connect('burst.test');
  await responder();
  [names, lookups] = [{}, []];
  expect(await Promise.all(Array.from({ length: 20 }, () => responder()))).toEqual(Array(20).fill('127.0.0.1'));
  expect(lookups).toEqual(['burst.test']);
});

it('the client reaches a node that it has never used when its own fails together with DNS', async () => {
  const [own] = await Promise.all([serve('127.0.0.1'), serve('127.0.0.2')]);
  names = { 'own.test': ['127.0.0.1'], 'other.test': ['127.0.0.2'] };
  connect('own.test', 'other.test');
  await responder();
  await until(() => lookups.includes('other.test'));
  names = {};
  own.close();
  expect(await responder()).toBe('127.0.0.2');
});

it('the client keeps its addresses while the system reports a dead name server as a missing name', async () => {
  await serve('127.0.0.1');
  names = { 'red-hat.test': ['127.0.0.1'] };
  connect('red-hat.test');
  await responder();
  names = { 'red-hat.test': 'ENOTFOUND' };
  const query = jest.spyOn(dns.promises.Resolver.prototype, 'resolve').mockRejectedValue({ code: 'ECONNREFUSED' });
  expect(await responder()).toBe('127.0.0.1');
  query.mockRejectedValue({ code: 'ENOTFOUND' });
  await until(() =>
    responder(500).then(
      () => false,
      (error: unknown) => String(error).includes('DNS has no address'),
    ),
  );
});

it('the client repeats a failed lookup of another endpoint', async () => {
  await serve('127.0.0.1');
  names = { 'first.test': ['127.0.0.1'], 'second.test': 'EAI_AGAIN' };
  connect('first.test', 'second.test');
  await responder();
  await until(() => lookups.includes('second.test'));
  [names, lookups] = [{ 'second.test': ['127.0.0.2'] }, []];
  await until(() => lookups.length > 0);
  expect(lookups).toEqual(['second.test']);
});

it('the client leaves a frozen node for another address of the same name, and stays there', async () => {
  await Promise.all([serve('127.0.0.1', 'frozen'), serve('127.0.0.2')]);
  names = { 'all.test': ['127.0.0.1', '127.0.0.2'] };
  connect('all.test');
  expect([await responder(), await responder()]).toEqual(['127.0.0.2', '127.0.0.2']);
});

it.each([
  ['missing.test', 'DNS has no address for missing.test'],
  ['failing.test', 'DNS lookups of failing.test fail with EAI_AGAIN'],
  ['hung.test', 'DNS lookups of hung.test are slow'],
])('the errors of concurrent writes to %s say: %s', async (name, cause) => {
  names = { 'missing.test': 'ENOTFOUND', 'failing.test': 'EAI_AGAIN' };
  client = new RaftdbClient({ endpoints: name, timeoutMs: 2000 });
  const errors = await Promise.all(['a', 'b', 'c'].map((key) => client.put(key, 1).catch((error: unknown) => error)));
  for (const error of errors) {
    expect(error).toMatchObject({ code: 'UNREACHABLE', mayHaveHappened: false });
    expect(String(error)).toContain(cause);
  }
});

it('calls that time out in a queue name DNS too', async () => {
  names = { 'queued.test': 'EAI_AGAIN' };
  const onAttempt = jest.fn();
  client = new RaftdbClient({ endpoints: 'queued.test', timeoutMs: patienceMs, batching: false, onAttempt });
  void Promise.allSettled(Array.from({ length: 96 }, (_, number) => client.put(`k${number}`, 1)));
  await until(() => onAttempt.mock.calls.length > 0);
  await expect(client.put('other', 1, { timeoutMs: 50 })).rejects.toThrow(/connections were busy.*DNS lookups/);
  await expect(client.put('k0', 1, { timeoutMs: 50 })).rejects.toThrow(/behind earlier writes.*DNS lookups/);
});

it('the error names DNS with fetch too', async () => {
  const failure = new TypeError('fetch failed', { cause: { code: 'EAI_AGAIN' } });
  const transport = new FetchTransport(() => Promise.reject(failure));
  client = new RaftdbClient({ endpoints: 'fetched.test', transport, timeoutMs: 200 });
  await expect(responder()).rejects.toThrow('fetch failed; the DNS lookup failed with EAI_AGAIN');
});
