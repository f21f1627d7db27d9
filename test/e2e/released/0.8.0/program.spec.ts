import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { copyKeys, exactJson, hasCode, listJobs, RaftdbClient, triggerJob } from 'raftdb-client';
import { z } from 'zod';
import { until } from '../../../support/eventually.js';
import { freePorts } from '../../../support/ports.js';
import { endOf, startIn } from '../../../support/raftctl.js';
import { clientTargets, expectFields, ProgramNode } from '../../../support/released/program-node.js';

describe('transactions, watches, locks and tokens', () => {
  const node = new ProgramNode({ requiresTokens: true });

  it('the API supports transactions, history, watches, locks and tokens', async () => {
    expectFields(await node.request('GET', '/key/a', undefined, null), { status: 401 });
    const first = await node.request<{ revision: number }>('PUT', '/key/r/a', 1);
    expectFields(
      await node.request('POST', '/txn', {
        if: [{ key: 'r/a', value: 1 }],
        then: [{ op: 'put', key: 'r/a', value: 2 }],
      }),
      { succeeded: true, revision: first.revision + 1 },
    );
    expectFields(await node.request('GET', `/key/r/a?revision=${first.revision}`), { 'r/a': 1 });
    const { changes } = await node.request<{ changes: unknown[] }>('GET', '/key/r/a?history=true');
    expectFields(changes[0], { value: 2, revision: first.revision + 1 });
    const { events } = await node.request<{ events: { changes: unknown[] }[] }>(
      'GET',
      `/watch?prefix=r/&since=${first.revision}&wait=5s`,
    );
    expectFields(events[0]?.changes[0], { key: 'r/a', value: 2 });
    const lock = await node.request<{ lease: string; fence: number }>('POST', '/lock/locks/r', {
      ttl: '1m',
      value: 'me',
    });
    expectFields(lock, { name: 'locks/r', ttlMs: 60_000 });
    expectFields(await node.request('POST', '/lock/locks/r', { ttl: '1m' }), { status: 409, code: 'LOCKED' });
    expectFields(await node.request('POST', `/lease/${lock.lease}/keepalive`), { status: 200 });
    expectFields(await node.request('DELETE', `/lock/locks/r?fence=${lock.fence}`), { status: 200 });
    expectFields(await node.request('PUT', `/key/r/b?lock=locks/r&fence=${lock.fence}`, 1), {
      status: 412,
      code: 'LOCK_LOST',
    });
    expectFields(await node.request('POST', `/lease/${lock.lease}/keepalive`), {
      status: 404,
      code: 'LEASE_NOT_FOUND',
    });
    const { token } = await node.request<{ token: string }>('POST', '/token', {
      name: 'reader',
      rules: [{ prefix: 'r/', access: 'read' }],
    });
    expectFields(await node.request('GET', '/key/r/a', undefined, token), { 'r/a': 2 });
    expectFields(await node.request('PUT', '/key/r/a', 3, token), { status: 403 });
  });

  it.each(clientTargets)('the client supports keys, watches, caches, locks and leases on %s', (target) =>
    node.withClient(target, async (store) => {
      const { revision } = await store.put('c/a', { n: 1 });
      expectFields(await store.getItem('c/a'), { value: { n: 1 }, modRevision: revision });
      const failure = await store.put('c/a', 2, { ifMissing: true }).catch((error: unknown) => error);
      expect(hasCode(failure, 'CONDITION_FAILED')).toBe(true);
      await store.putMany({ 'c/b': 2, 'c/c': 3 });
      const keys = [];
      for await (const item of store.list('c/')) {
        keys.push(item.key);
      }
      expect(keys).toEqual(['c/a', 'c/b', 'c/c']);
      for await (const event of store.watch({ prefixes: 'c/', initial: true })) {
        expect(event.type).toBe('present');
        expect(event).toHaveProperty('items.length', 3);
        break;
      }
      expect((await store.cached('c/')).get('c/b')).toBe(2);
      await store.lock('locks/c', { ttl: '1m' }, async (held) => {
        expect((await store.holder('locks/c'))?.fence).toBe(held.fence);
        await held.delete('c/c');
      });
      const lease = await store.lease('1m');
      await store.put('c/d', 4, { lease: lease.id });
      await lease.revoke();
      expect(await store.count('c/')).toBe(2);
    }),
  );

  it('raftctl reads, writes, lists and locks', async () => {
    expectFields(await node.raftctl('put', 't/a', 'blue'), { code: 0 });
    expect((await node.raftctl('get', 't/a')).out.trimEnd()).toBe('blue');
    expectFields(await node.raftctl('get', 't/none'), { code: 3 });
    expectFields(await node.raftctl('ls', 't/'), { out: 't/a\n' });
    expectFields(await node.raftctl('lock', 'locks/t', '--', 'sh', '-c', 'test -n "$RAFTDB_FENCE" && exit 9'), {
      code: 9,
    });
  });
});

describe('folders and raw values', () => {
  const node = new ProgramNode();

  it('the API supports folders, raw values, the list of locks and the console', async () => {
    await node.request('POST', '/key', { 'r/a': 'text', 'r/b/c': 2, '..': 3 });
    expectFields(await node.request('GET', '/key?prefix=r/&delimiter=/'), { prefixes: ['r/b/'], next: null });
    expectFields(await node.request('GET', '/key/?key=..'), { '..': 3 });
    expect(await (await fetch(`${node.url}/key/r/a?raw=true`)).text()).toBe('text');
    const typed = await fetch(`${node.url}/key/r/typed`, {
      method: 'PUT',
      body: '{"n": 1}',
      headers: { 'content-type': 'text/plain' },
    });
    expect(typed.status).toBe(200);
    // A JSON body is JSON under any content type.
    expect((await node.request('GET', '/key/r/typed'))['r/typed']).toEqual({ n: 1 });
    const { fence } = await node.request<{ fence: number }>('POST', '/lock/jobs/a', { ttl: '1m', value: 'me' });
    expect(JSON.stringify(await node.request('GET', '/lock?prefix=jobs/'))).toContain(`"fence":${fence}`);
    expect((await fetch(`${node.url}/ui`)).status).toBe(200);
  });

  it.each(clientTargets)('the client supports folders, concurrent writes and the list of locks on %s', (target) =>
    node.withClient(target, async (store) => {
      await store.putMany({ 'c/a': 1, 'c/d/e': 2 });
      expect((await all(store.children('c/'))).map((entry) => ('key' in entry ? entry.key : entry.prefix))).toEqual([
        'c/a',
        'c/d/',
      ]);
      expectFields(await store.page('c/', { delimiter: '/' }), { prefixes: ['c/d/'], next: null });
      const revisions = (await Promise.all(Array.from({ length: 50 }, (_, n) => store.put('c/same', n)))).map(
        ({ revision }) => revision,
      );
      // Every write has a revision of its own.
      expect(new Set(revisions).size).toBe(50);
      const racers = await Promise.allSettled(
        Array.from({ length: 20 }, (_, n) => store.put('c/first', n, { ifMissing: true })),
      );
      // Concurrent writes succeed or fail one by one.
      expect(racers.filter(({ status }) => status === 'fulfilled').length).toBe(1);
      await store.lock('locks/c', { ttl: '1m' }, async (held) => {
        expect(held.remainingMs).toBeGreaterThan(0);
        expectFields((await all(store.locks('locks/')))[0], { name: 'locks/c', fence: held.fence });
      });
    }),
  );

  it('raftctl lists folders and backups', async () => {
    await node.request('PUT', '/key/r/b/c', 2);
    expectFields(await node.raftctl('ls', '-d', '/', 'r/b/'), { out: 'r/b/c\n' });
    expectFields(await node.raftctl('get', '--raw', 'r/b/c'), { code: 0 });
    expectFields(await node.raftctl('backup', `${node.folder}/`), { code: 0 });
    expect((await node.raftctl('backups', `${node.folder}/`)).out.trim()).not.toBe('');
  });
});

describe('bytes, schemas and batches', () => {
  const node = new ProgramNode();
  const bytes = Uint8Array.of(0, 255, 10);

  it('the API supports bytes, schemas and batches', async () => {
    await fetch(`${node.url}/key/r/file?raw=true`, { method: 'PUT', body: bytes });
    expect(new Uint8Array(await (await fetch(`${node.url}/key/r/file?raw=true`)).arrayBuffer())).toEqual(bytes);
    const { items } = await node.request<{ items: unknown[] }>('GET', '/key?prefix=r/file');
    expectFields(items[0], { value: 'AP8K', encoding: 'base64' });
    expectFields(await node.request('PUT', '/schema?prefix=r/limits/', { type: 'integer', maximum: 100 }), {
      status: 200,
    });
    const refused = await node.request('PUT', '/key/r/limits/pool', 500);
    expectFields(refused, { status: 422, code: 'SCHEMA_VIOLATION' });
    expectFields(refused.violation, { key: 'r/limits/pool' });
    const operations = [
      { op: 'put', key: 'r/job', value: 1, ifRevision: 0 },
      { op: 'put', key: 'r/job', value: 2, ifRevision: 0 },
      { op: 'put', key: 'r/limits/pool', value: 500 },
      { op: 'get', key: 'r/job' },
      { op: 'delete', key: 'r/file' },
    ];
    const { results } = await node.request<{ results: { status: number; item?: unknown }[] }>('POST', '/batch', {
      operations,
    });
    expect(results.map(({ status }) => status)).toEqual([200, 412, 422, 200, 200]);
    expectFields(results[3]?.item, { key: 'r/job', value: 1 });
  });

  it('the client supports bytes, updates, schemas and the service registry', () =>
    node.withClient('a node', async (store) => {
      await store.put('c/bytes', bytes);
      expect(new Uint8Array((await store.get<Uint8Array>('c/bytes')) ?? [])).toEqual(bytes);
      await store.putRaw('c/text', Buffer.from('a: 1\n'));
      expect(Buffer.from((await store.getRaw('c/text')) ?? []).toString()).toBe('a: 1\n');
      await Promise.all(
        Array.from({ length: 10 }, () => store.namespace('c/').update<number>('count', (count = 0) => count + 1)),
      );
      expect(await store.get('c/count')).toBe(10);
      await store.publishSchema('flags/', z.object({ percent: z.int().max(100) }));
      await expect(store.put('flags/percent', 150)).rejects.toMatchObject({ code: 'SCHEMA_VIOLATION' });
      const registration = await store.register('services/web', { url: 'here' }, { id: 'one' });
      const web = await store.discover('services/web');
      expectFields(web.pick(), { id: 'one', value: { url: 'here' } });
      // Other languages read instances as keys.
      expect(await store.get('services/web/one')).toEqual({ url: 'here' });
      expect(store.backgroundStatus().every(({ state }) => typeof state === 'string')).toBe(true);
      await registration.deregister();
    }));

  it('raftctl stores files, moves keys and imports trees', async () => {
    writeFileSync(`${node.folder}/in`, bytes);
    expectFields(await node.raftctl('put', 't/file', '--file', `${node.folder}/in`), { code: 0 });
    expectFields(await node.raftctl('mv', 't/file', 'moved'), { code: 0 });
    expectFields(await node.raftctl('get', 'moved', '--file', `${node.folder}/out`), { code: 0 });
    expect(new Uint8Array(readFileSync(`${node.folder}/out`))).toEqual(bytes);
    writeFileSync(`${node.folder}/tree.yaml`, 'db:\n  port: 5432\n');
    expectFields(await node.raftctl('import', `${node.folder}/tree.yaml`, '--prefix', 't/', '--prune'), { code: 0 });
    expectFields(await node.raftctl('get', 't/db/port'), { out: '5432\n' });
  });
});

describe('kept lifetimes and configuration', () => {
  const node = new ProgramNode();

  it('the API supports keepTtl and Prometheus discovery', async () => {
    await node.request('PUT', '/key/services/shop/one?ttl=1h', 'localhost:9100');
    await node.request('PUT', '/key/services/shop/one?keepTtl=true', 'localhost:9101');
    const { items } = await node.request<{ items: { remainingMs: number }[] }>('GET', '/key?prefix=services/shop/');
    expect(items[0]?.remainingMs).toBeGreaterThan(0);
    expectFields((await node.request('GET', '/discovery/prometheus?service=services/shop'))[0], {
      targets: ['localhost:9101'],
    });
  });

  it('the client supports the schema of a key, ordered writes and changing registrations', () =>
    node.withClient('a node', async (store) => {
      await store.publishSchema({ key: 'flags' }, z.object({ PERCENT: z.int().max(100) }));
      await expect(store.put('flags', { PERCENT: 1, typo: 2 })).rejects.toMatchObject({ code: 'SCHEMA_VIOLATION' });
      await Promise.all([store.put('other', 1), store.put('session', 1), store.delete('session')]);
      // Writes to one key take effect in order.
      expect(await store.get('session')).toBeUndefined();
      const registration = await store.register('services/web', 'here', { id: 'one' });
      await registration.setValue('there');
      expect(await store.get('services/web/one')).toBe('there');
    }));

  it('raftctl applies, changes, rolls back and delivers a configuration', async () => {
    writeFileSync(`${node.folder}/flags.yaml`, 'PERCENT: 10\n');
    const applied = JSON.parse(
      (await node.raftctl('config', 'apply', 'flags', `${node.folder}/flags.yaml`, '-o', 'json')).out,
    ) as { revision: number };
    expectFields(applied, { key: 'flags', dryRun: false, changed: true });
    expectFields(await node.raftctl('config', 'set', 'flags', 'PERCENT', '500', '--json', '--dry-run'), { code: 4 });
    expectFields(await node.raftctl('config', 'set', 'flags', 'PERCENT', '50', '--json'), { code: 0 });
    expectFields(await node.raftctl('rollback', 'flags', '--to', `${applied.revision}`), { code: 0 });
    expectFields(
      await node.raftctl('config', 'exec', 'flags', '--env-prefix', 'APP_', '--', 'printenv', 'APP_PERCENT'),
      {
        out: '10\n',
      },
    );
    expectFields(await node.raftctl('config', 'sync', 'flags', '--out', `${node.folder}/out`, '--once'), { code: 0 });
    expect(JSON.parse(readFileSync(`${node.folder}/out`, 'utf8'))).toEqual({ PERCENT: 10 });
  });
});

describe('expiries, renewals and recovery', () => {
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
      await expect(store.publishSchema({ key: 'app/live' }, schema)).rejects.toMatchObject({
        code: 'SCHEMA_VIOLATION',
      });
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
    expectFields(await raftctlJson(...restore, '--bump-revision', '500000000000000'), { revision: revision + 5e14 });
    expectFields(await read(), { 'billing/state': 'as saved' });
  });
});

describe('jobs and semaphores', () => {
  const node = new ProgramNode();

  const leapDay = { cron: '0 2 29 2 *', timeZone: 'UTC' };

  it('the API reports the time and the warnings of the nodes', async () => {
    expectFields(await node.request('GET', '/cluster/warnings'), { status: 200, warnings: [], unchecked: [] });
    expectFields(await node.request('GET', '/status'), { time: expect.stringMatching(/^\d{4}-.*Z$/), warnings: [] });
  });

  it('the client retries a failed run of a job, and records its outcome', () =>
    node.withClient('a node', async (store) => {
      const errors: unknown[] = [];
      const options = {
        ...leapDay,
        attempts: 2,
        retryMs: 1,
        value: 'one',
        onError: (error: unknown) => errors.push(error),
      };
      void store.schedule('retried/report', options, (_held, { attempt }) => {
        throw new Error(`attempt ${attempt}`);
      });
      expect(await triggerJob(store, 'retried/unknown')).toBe(false);
      await until(() => triggerJob(store, 'retried/report'));
      await until(async () => (await listJobs(store, 'retried/'))[0]?.run?.status === 'failed');

      const [job] = await listJobs(store, 'retried/');
      expectFields(job, { name: 'retried/report', ...leapDay, triggered: false, overdue: false });
      expectFields(job?.run, { attempt: 2, manual: true, host: 'one', error: expect.stringContaining('attempt 2') });
      expect(errors).toMatchObject([{ message: 'attempt 1' }, { message: 'attempt 2' }]);
    }));

  it.each(clientTargets)('a semaphore on %s admits callers up to its limit', (target) =>
    node.withClient(target, async (store) => {
      const enter = <Result>(work: () => Result) => store.semaphore('permits/export', { limit: 2, waitMs: 0 }, work);
      await expect(enter(() => enter(() => enter(() => 'third')))).rejects.toMatchObject({ code: 'LOCKED' });
      expect(await enter(() => enter(() => 'second'))).toBe('second');
    }),
  );

  it('discovery can start while no node is reachable', async () => {
    const store = new RaftdbClient({ endpoints: '127.0.0.1:1', timeoutMs: 200 });
    try {
      const discovery = await store.discover('services/shop', { whenUnreachable: 'empty', onError: () => undefined });
      expect(discovery.instances).toEqual([]);
    } finally {
      await store.close();
    }
  });

  // In a process of its own, because Jest's `require` cannot load Nest, which is an ES module.
  it('the Nest integration runs a method with @Job', async () => {
    const script = `
    import { Injectable, Module } from '@nestjs/common';
    import { NestFactory } from '@nestjs/core';
    import { Job, RaftdbModule } from 'raftdb-client/nestjs';
    let report;
    const reported = new Promise((resolve) => (report = resolve));
    class Reports {
      async run(held, { attempt, manual }) {
        await held.put('nest/last', { attempt, manual });
        report();
      }
    }
    const method = Object.getOwnPropertyDescriptor(Reports.prototype, 'run');
    Job('nest/report', { cron: '* * * * * *', timeZone: 'UTC' })(Reports.prototype, 'run', method);
    Injectable()(Reports);
    class App {}
    Module({ imports: [RaftdbModule.forRoot(${JSON.stringify(node.url)})], providers: [Reports] })(App);
    const app = await NestFactory.createApplicationContext(App, { logger: false });
    await reported;
    await app.close();
  `;
    await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
    expectFields(await node.request('GET', '/key/nest/last'), { 'nest/last': { attempt: 1, manual: false } });
  });

  it('raftctl lists, checks and starts jobs', () =>
    node.withClient('a node', async (store) => {
      expectFields(await node.raftctl('jobs', '--check'), { code: 3 });
      const runs: unknown[] = [];
      void store.schedule('jobs/report', leapDay, (_held, run) => runs.push(run));
      await until(async () => (await listJobs(store)).length > 0);

      const listed = await node.raftctl('jobs', '--check', '--grace', '2h', '-o', 'json');
      expectFields(listed, { code: 0 });
      expect(JSON.parse(listed.out)).toMatchObject([{ name: 'jobs/report', ...leapDay, overdue: false }]);
      expectFields(await node.raftctl('jobs', 'run', 'jobs/report'), { code: 0 });
      await until(() => runs.length > 0);
      expect(runs).toMatchObject([{ attempt: 1, manual: true }]);

      await store.put('jobs/damaged/job', 'no record');
      expectFields(await node.raftctl('jobs', '--check'), { code: 1 });
    }));
});

describe('increments, erasing, encryption and the proxy', () => {
  const key = 'c'.repeat(64);
  const node = new ProgramNode({ encryptionKey: key });

  it('the API increments within bounds, also in transactions and batches', async () => {
    expectFields(await node.request('POST', '/increment/r/n?by=5&ttl=1h'), { value: 5, revision: expect.any(Number) });
    expectFields(await node.request('POST', '/increment/r/n?by=-6&min=0'), {
      status: 409,
      code: 'OUT_OF_RANGE',
      value: 5,
    });
    await node.request('PUT', '/key/r/text', '5');
    expectFields(await node.request('POST', '/increment/r/text'), { status: 409, code: 'NOT_AN_INTEGER' });
    const add = { op: 'increment', key: 'r/n', max: 7 };
    expect(await node.request('POST', '/txn', { then: [add] })).toMatchObject({ results: [{ value: 6 }] });
    expect(await node.request('POST', '/batch', { operations: [add, add] })).toMatchObject({
      results: [
        { status: 200, value: 7 },
        { status: 409, code: 'OUT_OF_RANGE' },
      ],
    });
    expect(await node.request('GET', '/key?prefix=r/n')).toMatchObject({
      items: [{ value: 7, remainingMs: expect.any(Number) }],
    });
  });

  it('the API erases earlier values, and reports the state of the encrypted storage', async () => {
    await node.request('PUT', '/key/r/secret', 'leaked');
    const { revision } = await node.request<{ revision: number }>('PUT', '/key/r/secret', 'removed');
    const { oldest, index } = await node.request<{ oldest: number; index: number }>('POST', '/erase/r/secret');
    expect(oldest).toBe(revision);
    expect(await node.request('GET', '/key/r/secret?history=true')).toMatchObject({ changes: [{ value: 'removed' }] });
    const storage = async () => (await node.request<{ storage: { erasedIndex: number } }>('GET', '/status')).storage;
    await until(async () => (await storage()).erasedIndex >= index);
    const encryptionKey = createHash('sha256').update(key).digest('hex').slice(0, 16);
    expectFields(await storage(), { encryptionKey, hasRemnants: expect.any(Boolean) });
  });

  it.each(clientTargets)('the client increments on %s', (target) =>
    node.withClient(target, async (store) => {
      await Promise.all(Array.from({ length: 10 }, () => store.increment('c/n', { ttl: '1h' })));
      expectFields(await store.increment('c/n', { by: -3, min: 0 }), { value: 7 });
      await expect(store.increment('c/n', { max: 7 })).rejects.toMatchObject({ code: 'OUT_OF_RANGE' });
    }),
  );

  it('the client erases earlier values', () =>
    node.withClient('a node', async (store) => {
      await store.put('c/secret', 'leaked');
      const { revision } = await store.delete('c/secret');
      expectFields(await store.erase('c/secret'), { oldest: revision, index: expect.any(Number) });
    }));

  it('the client accepts presets and steps in a schedule, and runs no job that is turned off', () =>
    node.withClient('a node', async (store) => {
      const [daily, work] = [{ cron: '@daily', timeZone: 'UTC' }, () => undefined];
      const seeder = new RaftdbClient({ endpoints: node.url, jobs: false });
      await seeder.schedule('jobs/off', daily, work).finally(() => seeder.close());
      await store.schedule('jobs/disabled', { ...daily, disabled: true }, work);
      void store.schedule('jobs/preset', daily, work);
      void store.schedule('jobs/step', { ...daily, cron: '0/5 * * * *' }, work);
      await until(async () => (await listJobs(store)).length >= 2);
      expect(await listJobs(store)).toMatchObject([{ name: 'jobs/preset' }, { name: 'jobs/step' }]);
    }));

  it('raftctl increments and erases', async () => {
    expectFields(await node.raftctl('increment', 't/n', '--by', '-2', '--ttl', '1h'), { code: 0, out: '-2\n' });
    expectFields(await node.raftctl('incr', 't/n', '--max', '-2'), { code: 4 });
    await node.request('PUT', '/key/t/n', 0);
    expectFields(await node.raftctl('erase', 't/n', '--yes'), { code: 0 });
    expect(await node.request('GET', '/key/t/n?history=true')).toMatchObject({ changes: [{ value: 0 }] });
  });

  it('raftctl proxy serves the API past a node that is down, and exits with 0 on SIGTERM', async () => {
    const [port = 0, down = 0] = await freePorts(2);
    const address = `127.0.0.1:${port}`;
    const proxy = startIn(node.folder, ['proxy', '--listen', address], {
      RAFTDB_ENDPOINTS: `http://127.0.0.1:${down},${node.url}`,
    });
    const ended = endOf(proxy);
    try {
      await until(async () => (await node.raftctl('proxy', '--check', '--listen', address)).code === 0);
      expectFields(await (await fetch(`http://${address}/increment/p/n`, { method: 'POST' })).json(), { value: 1 });
      expectFields(await (await fetch(`http://${address}/key/p/n`)).json(), { 'p/n': 1 });
    } finally {
      proxy.kill('SIGTERM');
    }
    expectFields(await ended, { code: 0 });
  });
});

async function all<Item>(iterable: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = [];
  for await (const item of iterable) {
    items.push(item);
  }
  return items;
}
