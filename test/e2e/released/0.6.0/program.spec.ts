import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { copyKeys, exactJson, RaftdbClient } from 'raftdb-client';
import { z } from 'zod';
import { expectFields, ProgramNode } from '../../../support/released/program-node.js';

const node = new ProgramNode({ requiresTokens: true });

function createToken(name: string): Promise<{ id: string; token: string }> {
  return node.request('POST', '/token', { name, rules: [{ prefix: `${name}/`, access: 'write' }] });
}

async function raftctlJson(...args: readonly string[]): Promise<unknown> {
  const run = await node.raftctl(...args, '-o', 'json');
  expectFields(run, { code: 0 });
  return JSON.parse(run.out);
}

it('the API applies a request only before its expiry', async () => {
  const { token } = await createToken('orders');
  const put = (value: string, expiry: string) =>
    fetch(`${node.url}/key/orders/1`, {
      method: 'PUT',
      body: JSON.stringify(value),
      headers: { authorization: `Bearer ${token}`, 'idempotency-key': value, 'raftdb-expiry': expiry },
    });
  const rejection = (await (await put('paid', '0')).json()) as { logTimeMs: number; scope: string };
  expectFields(rejection, { status: 409, code: 'EXPIRY_REJECTED', retentionMs: 600_000 });
  const { logTimeMs, scope } = rejection;
  const accepted = await put('paid', `${logTimeMs + 600_000}@${scope}`);
  expect(accepted.headers.get('raftdb-log-time')).toMatch(new RegExp(`^\\d+@${scope};retentionMs=600000`));
  expectFields(await (await put('late', `${logTimeMs}@${scope}`)).json(), { code: 'EXPIRY_REJECTED' });
  expectFields(await node.request('GET', '/key/orders/1'), { 'orders/1': 'paid' });
});

it('the API supports probes, heartbeats, tokensRequired and discovery with a separate port', async () => {
  expectFields(await node.request('GET', '/probe'), { status: 200, degraded: false });
  expectFields(await node.request('GET', '/cluster'), { tokensRequired: true });
  const { token } = await createToken('services');
  const watch = await fetch(`${node.url}/watch?prefix=services/`, {
    headers: { authorization: `Bearer ${token}`, accept: 'text/event-stream; heartbeat=true' },
  });
  await watch.body?.cancel();
  expect(watch.headers.get('raftdb-heartbeat-ms')).toBe('1000');
  await node.request('PUT', '/key/services/shop/a?ttl=1h', { host: 'localhost', port: 9100 });
  await node.request('PUT', '/key/services/shop/b?ttl=1h', { address: '127.0.0.1', port: 9101 });
  const groups = await node.request('GET', '/discovery/prometheus?service=services/shop');
  expectFields(groups[0], { targets: ['localhost:9100'] });
  expectFields(groups[1], { targets: ['127.0.0.1:9101'] });
});

it('the API refuses to renew the lock of a caller that has lost its permissions', async () => {
  const { id, token } = await createToken('jobs');
  const { lease } = await node.request<{ lease: string }>('POST', '/lock/jobs/report', { ttl: '1h' }, token);
  const renew = () => node.request('POST', `/lease/${lease}/keepalive`, undefined, token);
  expectFields(await renew(), { status: 200 });
  await node.request('PATCH', `/token/${id}`, { rules: [{ prefix: 'other/', access: 'write' }] });
  expectFields(await renew(), { status: 403 });
});

it('the client reports copied keys, and runs refinements before it publishes a schema', () =>
  node.withClient('a node', async (store) => {
    await store.put('app/draft', { POOL: 3 });
    const copies: unknown[] = [];
    const exact = new RaftdbClient({ endpoints: node.url, token: (await createToken('app')).token, json: exactJson });
    await copyKeys(exact, { from: 'app/draft', to: 'app/live', onCopied: (copy) => copies.push(copy) }).finally(() =>
      exact.close(),
    );
    expect(copies).toMatchObject([{ source: { key: 'app/draft' }, key: 'app/live' }]);
    const schema = z.object({ POOL: z.int().refine((size) => size % 2 === 0) });
    await expect(store.publishSchema({ key: 'app/live' }, schema)).rejects.toMatchObject({ code: 'SCHEMA_VIOLATION' });
    const { warnings } = await store.publishSchema({ key: 'app/live' }, schema, { force: true });
    expect(warnings).toContainEqual(expect.stringContaining('POOL'));
  }));

// In a process of its own, because Jest's `require` cannot load Nest, which is an ES module.
it('the Nest integration supports whenInvalid and scheduled()', async () => {
  const { token } = await createToken('config');
  await node.request('PUT', '/key/config/shop', { POOL: 1 });
  await node.request('PUT', '/key/config/shop', { POOL: 'many' });
  const script = `
    import { Logger } from '@nestjs/common';
    import { scheduled, storedConfig } from 'raftdb-client/nestjs';
    import { z } from 'zod';
    Logger.overrideLogger(false);
    const options = ${JSON.stringify({ endpoints: node.url, token, key: 'config/shop' })};
    const load = (whenInvalid) => storedConfig({ ...options, schema: z.object({ POOL: z.int() }), whenInvalid })();
    const results = [await load('fallback'), await load('fail').catch((error) => error.message)];
    await scheduled({ run: (argument) => results.push(argument) }, 'run', 'ran')();
    console.log(JSON.stringify(results));
  `;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
  expect(JSON.parse(stdout)).toEqual([{ POOL: 1 }, expect.stringContaining('POOL'), 'ran']);
});

it('raftctl checks a file before it replaces the old one', async () => {
  const sync = () => node.raftctl('config', 'sync', 'site', '--out', 'site.conf', '--check', 'grep good', '--once');
  await node.request('PUT', '/key/site', 'good');
  expectFields(await sync(), { code: 0 });
  await node.request('PUT', '/key/site', 'bad');
  expectFields(await sync(), { code: 4 });
  expect(readFileSync(`${node.folder}/site.conf`, 'utf8')).toBe('good');
});

it('raftctl restores a deleted folder from the history and from a backup', async () => {
  await node.request('PUT', '/key/shops/one', 1);
  await raftctlJson('backup', 'plain.backup');
  const { revision } = await node.request<{ revision: number }>('DELETE', '/key?prefix=shops/');
  expect(await raftctlJson('ls', '--deleted', 'shops/')).toMatchObject([{ key: 'shops/one', revision }]);
  await raftctlJson('rollback', '--prefix', 'shops/', '--to', `${revision - 1}`);
  expectFields(await node.request('GET', '/key/shops/one'), { 'shops/one': 1 });

  await node.request('POST', '/key', { 'shops/one': 2, outside: 2 });
  await raftctlJson('restore', 'plain.backup', '--prefix', 'shops/');
  expectFields(await node.request('GET', '/key/shops/one'), { 'shops/one': 1 });
  expectFields(await node.request('GET', '/key/outside'), { outside: 2 });
});

it('raftctl encrypts a backup, and restores it with its tokens', async () => {
  const identity = await generateX25519Identity();
  writeFileSync(`${node.folder}/identity`, identity);
  const { id, token } = await createToken('billing');
  await node.request('PUT', '/key/billing/state', 'as saved');
  await raftctlJson('backup', 'encrypted.backup', '--recipient', await identityToRecipient(identity));
  expect(readFileSync(`${node.folder}/encrypted.backup`, 'latin1')).toMatch(/^age-encryption\.org\/v1\n/);
  await node.request('DELETE', `/token/${id}`);
  const { revision } = await node.request<{ revision: number }>('PUT', '/key/billing/state', 'later');

  const restore = ['restore', 'encrypted.backup', '--identity-file', 'identity', '--tokens', '--yes'];
  const read = () => node.request('GET', '/key/billing/state', undefined, token);
  await raftctlJson(...restore, '--dry-run');
  expectFields(await read(), { status: 401 });
  expectFields(await raftctlJson(...restore, '--bump-revision', '5000000000'), { revision: revision + 5e9 });
  expectFields(await read(), { 'billing/state': 'as saved' });
});
