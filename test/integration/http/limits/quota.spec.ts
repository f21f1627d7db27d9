import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { withinTime } from '../../../../src/consensus/callers/within-time.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { MemoryGuard } from '../../../../src/services/quota/memory-guard.js';
import { QuotaService } from '../../../../src/services/quota/quota.service.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { asking, raiseLevel, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

/** With a key of one letter it counts 10,000 bytes. */
const value = 'x'.repeat(10_000 - 205);

let http: HttpHarness;
const ask = asking(() => http);

beforeEach(async () => {
  http = await startHttp({ storeBytesMax: 50_000, memoryBytes: 2 ** 20 });
});

afterEach(() => http.close());

async function write(...keys: string[]): Promise<void> {
  for (const key of keys) {
    expect((await ask('PUT', `/key/${key}`, value, { 'idempotency-key': key })).status).toBe(200);
  }
}

describe('a cluster with a quota', () => {
  beforeEach(async () => {
    raiseLevel(http.store);
    await http.app.get(QuotaService).run();
  });

  it('refuses growth with usage, limit and remedy, until a key is deleted', async () => {
    await write('a', 'b', 'c', 'd', 'e');
    expect(await ask('PUT', '/key/f', value)).toMatchObject({
      status: 507,
      body: {
        code: 'STORAGE_FULL',
        usedBytes: 50_000,
        limitBytes: 50_000,
        detail: expect.stringContaining('Delete keys'),
      },
    });
    expect((await ask('DELETE', '/key/a')).status).toBe(200);
    await write('f');
  });

  it('shows its usage, with an alarm from 80 %', async () => {
    await write('a', 'b', 'c');
    const quota = { usedBytes: 30_000, limitBytes: 50_000, limitedBy: 'node01' };
    expect((await ask('GET', '/cluster')).body).toMatchObject({ quota, alarms: [] });
    await write('d');
    expect((await ask('GET', '/cluster')).body).toMatchObject({ alarms: [{ code: 'STORE_NEARLY_FULL' }] });
    const { body } = await http.app.inject({ url: '/metrics' });
    expect(body).toContain('raftdb_store_used_bytes 40000\n');
    expect(body).toContain('raftdb_store_limit_bytes 50000\n');
  });

  it('logs that there is room again after a delete, but not while the node reloads its data', async () => {
    const lines: string[] = [];
    const record = (line: string) => lines.push(line);
    Object.assign(http.raft, { recordWarning: record, recordEvent: record });
    const quota = http.app.get(QuotaService);
    await write('a', 'b', 'c', 'd');
    await quota.run();

    await ask('DELETE', '/key/a');
    Object.assign(http.raft, { isReplaying: true });
    await quota.run();
    expect(lines).toEqual([expect.stringContaining('80 % of its quota')]);

    Object.assign(http.raft, { isReplaying: false });
    await quota.run();
    expect(lines.slice(1)).toEqual([expect.stringContaining('has room again')]);
  });

  it('restores the backup of a full store only after its keys are deleted', async () => {
    await write('a', 'b', 'c', 'd', 'e');
    const { rawPayload: payload } = await http.app.inject({ url: '/backup' });
    const restore = async (): Promise<unknown> =>
      (await http.app.inject({ method: 'POST', url: '/restore', payload, headers: { 'idempotency-key': 'r' } })).json();
    expect(await restore()).toMatchObject({
      status: 507,
      usedBytes: 50_000,
      detail: expect.stringContaining('fits into an empty store'),
    });
    expect(http.store.revision()).toBe(5);
    await Promise.all(['a', 'b', 'c', 'd', 'e'].map((key) => ask('DELETE', `/key/${key}`)));
    const restored = await restore();
    expect(restored).toMatchObject({ keys: 5 });
    expect(await restore()).toEqual(restored);
  });

  it('does not advise deleting keys for a backup above the quota', async () => {
    await write('a', 'b', 'c');
    const { rawPayload: payload } = await http.app.inject({ url: '/backup' });
    const capacity = { id: 'small', storeBytes: 29_999, idempotencyBytes: 1e6, historyBytes: 0 };
    await http.raft.propose(
      encodeCommand({ idempotency: null, command: { kind: 'quota', step: 'announce', capacity } }),
      { timeoutMs: 1000 },
    );
    const { body } = await http.app.inject({ method: 'POST', url: '/restore', payload });
    expect(body).toContain('Deleting keys will not help');
  });

  it('lets no lock request wait with a large body', async () => {
    const payload = '{"ttl": "5s"}'.padEnd(20_000);
    expect((await http.app.inject({ method: 'POST', url: '/lock/l?wait=1s', payload })).statusCode).toBe(413);
  });

  it('removes expired responses while no client writes', async () => {
    await write('a');
    Object.assign(http.raft, { leaderTime: { logMs: 60_000 } });
    await http.app.get(QuotaService).run();
    expect(http.raft.lastCommand?.command.kind).toBe('put');
    Object.assign(http.raft, { leaderTime: { logMs: 3_600_000 } });
    await http.app.get(QuotaService).run();
    expect(http.raft.lastCommand?.command).toEqual({ kind: 'quota', step: 'expire' });
  });
});

it('while the cluster has no quota, a node refuses growth once it is above its own limit', async () => {
  await write('a', 'b', 'c', 'd', 'e', 'f');
  expect((await ask('PUT', '/key/g', value)).body).toMatchObject({ status: 507, usedBytes: 60_000 });
  expect((await ask('PUT', '/key/a', 1)).status).toBe(200);
  // A retry of the first write, which would be growth by now.
  await write('a');
});

it('a node without memory aborts only the backups that keep replaced values', async () => {
  const guard = http.app.get(MemoryGuard);
  const warned = new Deferred<string>();
  Object.assign(http.raft, {
    recordWarning: (text: string) => {
      warned.resolve(text);
    },
  });
  const aborted: string[] = [];
  guard.superviseBackup(() => aborted.push('before the write'));
  guard.superviseBackup(() => aborted.push('finished'))();
  await write('a');
  guard.superviseBackup(() => aborted.push('after the write'));
  expect(await withinTime(warned.promise, 10_000)).toContain('a backup was aborted');
  expect(aborted).toEqual(['before the write']);
});

it('releases a backup whose client left before the response began', async () => {
  const [gate, released] = [new Deferred<void>(), new Deferred<boolean>()];
  const contents = http.store.backup();
  http.store.backup = () => ({
    ...contents,
    release: () => {
      released.resolve(true);
    },
  });
  http.raft.gate = gate.promise;
  await listenOnLoopback(http.app);
  const arrived = once(http.app.getHttpServer(), 'request');
  const failed = fetch(`${await http.app.getUrl()}/backup`).catch(() => undefined);
  const [, response] = (await arrived) as [unknown, ServerResponse];
  response.destroy();
  await failed;
  gate.resolve();
  expect(await withinTime(released.promise, 10_000)).toBe(true);
});
