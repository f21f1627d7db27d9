import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { Cron } from '@nestjs/schedule';
import { startNode } from '../../../../src/index.js';
import type { RunningNode } from '../../../../src/index.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { exactJson, RaftdbClient } from '../../src/index.js';
import type { ClientOptions, HttpRequest } from '../../src/index.js';
import { heldLock, WithLock } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { shiftWallClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import {
  optionsThrough,
  optionsWithFullStore,
  optionsWithOutage,
  startTestServer,
} from '../support/in-memory-server.js';
import { closeReplicas, startReplica } from '../support/replicas.js';
import { tick } from '../support/scheduler.js';
import { untilAborted } from '../support/waiting.js';

const periodMs = 3_600_000;
const alias = 'l.done/Job.run';

@Injectable()
class Job {
  @WithLock('l', { oncePer: '1h', ttl: '1d' })
  async run(work?: () => unknown): Promise<string> {
    await work?.();
    return 'ran';
  }

  @Cron('0 * * * *')
  @WithLock('l', { oncePer: '1h', ifTaken: 'skip' })
  scheduled(): Promise<string> {
    return Promise.resolve('ran');
  }
}

describe('periods', () => {
  let server: TestServer;
  let store: RaftdbClient;
  let job: Job;

  beforeEach(async () => {
    startVirtualClock();
    server = await startTestServer();
    store = new RaftdbClient(server.options());
    job = await startReplica(Job, server.options());
  });

  afterEach(async () => {
    await closeReplicas();
    await store.close();
    await server.stop();
    stopVirtualClock();
  });

  async function pass(periods: number): Promise<void> {
    shiftWallClock(periods * periodMs);
    await server.skip(periods * periodMs);
  }

  /** A replica whose first request to `prefix` waits for `before`. */
  function replicaDelayedAt(prefix: string, before: () => Promise<void>): Promise<Job> {
    let delayed: Promise<void> | undefined;
    const options = optionsThrough(server, async ({ path }, send) => {
      await (path.startsWith(prefix) ? (delayed ??= before()) : undefined);
      return send();
    });
    return startReplica(Job, options);
  }

  it('runs the next period although the clock of the store stood still', async () => {
    await job.run();
    shiftWallClock(0.8 * periodMs);
    expect(await job.run()).toBeUndefined();
    shiftWallClock(0.2 * periodMs);
    expect([await job.run(), await job.run()]).toEqual(['ran', undefined]);
  });

  it.each(['/lock', '/txn'])('runs the next period after a delay at %s', async (prefix) => {
    const late = await replicaDelayedAt(prefix, () => pass(0.5));
    expect([await late.run(), await job.run()]).toEqual(['ran', undefined]);
    await pass(0.5);
    expect(await job.run()).toBe('ran');
  });

  it('does not repeat a period for a call that reaches the store at its end', async () => {
    const late = await replicaDelayedAt('/lock', () => pass(0.95));
    expect([await job.run(), await late.run()]).toEqual(['ran', undefined]);
  });

  it('counts a run that is whole periods late for the period in which it starts', async () => {
    const late = await replicaDelayedAt('/lock', () => pass(2.5));
    expect([await late.run(), await job.run()]).toEqual(['ran', undefined]);
    await pass(0.5);
    expect(await job.run()).toBe('ran');
  });

  it('runs the next period right after a run that took all of its own', async () => {
    await job.run(() => pass(1));
    expect(await job.run()).toBe('ran');
  });

  it.each([
    ['throws', 'ran'],
    ['returns', undefined],
  ])('after a run that %s during shutdown, the call of the next replica gives %s', async (how, expected) => {
    let closed: Promise<void> | undefined;
    const run = job.run(async () => {
      const { signal } = heldLock();
      closed = closeReplicas();
      await untilAborted(signal);
      if (how === 'throws') {
        signal.throwIfAborted();
      }
    });
    await Promise.allSettled([run]);
    await closed;
    const next = await startReplica(Job, server.options());
    expect(await next.run()).toBe(expected);
  });

  it('fails a run whose lock was taken away unnoticed, because the next holder runs too', async () => {
    const next = await startReplica(Job, server.options());
    const first = job.run(async () => {
      await store.request('DELETE', `/lock/l?fence=${heldLock().fence}`);
      expect(await next.run()).toBe('ran');
    });
    await expect(first).rejects.toMatchObject({ code: 'LOCK_LOST' });
  });

  it('fails a run that is recorded without its lock while the next holder repeats it', async () => {
    const next = await startReplica(Job, server.options());
    const [started, finish] = [new Deferred<void>(), new Deferred<void>()];
    let second: Promise<string> | undefined;
    const first = job.run(async () => {
      await store.request('DELETE', `/lock/l?fence=${heldLock().fence}`);
      second = next.run(() => {
        started.resolve();
        return finish.promise;
      });
      await started.promise;
    });
    const [outcome] = await Promise.allSettled([first]);
    finish.resolve();
    expect([outcome, await second]).toMatchObject([{ status: 'rejected', reason: { code: 'LOCK_LOST' } }, 'ran']);
  });

  it('does not record a run in a rebuilt cluster, where it could replace the mark of a later one', async () => {
    const rebuilt = await startTestServer();
    const { transport } = rebuilt.options();
    const options = optionsThrough(server, (request, send) =>
      request.path === '/txn' ? transport.send(request) : send(),
    );
    const run = (await startReplica(Job, options)).run().finally(() => rebuilt.stop());
    await expect(run).rejects.toMatchObject({ code: 'LOCK_LOST', details: { clusterId: expect.any(String) } });
  });

  it('records a run after an outage, before the next holder looks', async () => {
    let writes = 0;
    const isDown = ({ path }: HttpRequest): boolean => path.startsWith('/txn') && (writes += 1) <= 2;
    const cutOff = await startReplica(Job, optionsWithOutage(server, isDown));
    expect([await cutOff.run(), await job.run(), writes]).toEqual(['ran', undefined, 3]);
  });

  it('does not report success for a run that it could not record while it held the lock', async () => {
    const isDown = ({ path }: HttpRequest): boolean => {
      shiftWallClock(path.startsWith('/txn') ? 24 * periodMs : 0);
      return path.startsWith('/txn');
    };
    const cutOff = await startReplica(Job, optionsWithOutage(server, isDown));
    await expect(cutOff.run()).rejects.toMatchObject({ code: 'NO_LEADER' });
  });

  it.each([
    ['has space again', undefined],
    ['stays full beyond the period', 'ran'],
  ])('keeps the lock of an unrecorded run until the store %s', async (how, expected) => {
    let isFull = true;
    const first = await startReplica(
      Job,
      optionsWithFullStore(server, ({ path }) => isFull && path.startsWith('/txn')),
    );
    await expect(first.run()).rejects.toMatchObject({ status: 507 });
    expect(await store.holder('l')).not.toBeNull();
    isFull = how !== 'has space again';
    shiftWallClock(isFull ? periodMs : 0);
    expect(await job.run()).toBe(expected);
  });

  it('does not repeat a run for a waiting call of its period if the store stays full', async () => {
    const full = (): ClientOptions => optionsWithFullStore(server, ({ path }) => path.startsWith('/txn'));
    const refused = new Deferred<unknown>();
    const first = await startReplica(Job, full());
    const second = await startReplica(Job, { ...full(), onAttempt: refused.resolve });
    const work = jest.fn();
    await expect(first.run(work)).rejects.toMatchObject({ status: 507 });
    const waiting = second.run(work);
    expect(await refused.promise).toMatchObject({ code: 'LOCKED' });
    shiftWallClock(0.95 * periodMs);
    expect([await waiting, work.mock.calls.length]).toEqual([undefined, 1]);
    expect([await job.run(), await store.count('l/done/Job.run/')]).toEqual(['ran', 0]);
  });

  it('reads its marks with exactJson', async () => {
    const exact = await startReplica(Job, { ...server.options(), json: exactJson });
    expect([await exact.run(), await exact.run()]).toEqual(['ran', undefined]);
    shiftWallClock(periodMs);
    expect(await exact.run()).toBe('ran');
  });

  it('runs a scheduled job late if the store was too full for its lock', async () => {
    let requests = 0;
    const late = await startReplica(
      Job,
      optionsWithFullStore(server, () => (requests += 1) === 1),
    );
    expect(await tick(late, 'scheduled')).toBe('ran');
  });

  it('records a run whose lock is lost after its end', async () => {
    const unlucky = await replicaDelayedAt('/txn', async () => {
      await store.deletePrefix('l/');
    });
    expect([await unlucky.run(), await job.run()]).toEqual(['ran', undefined]);
  });

  it('does not skip a scheduled run whose lock is lost before its start', async () => {
    const late = await replicaDelayedAt('/key', () => pass(0.1));
    expect([await tick(late, 'scheduled'), await job.scheduled()]).toEqual(['ran', undefined]);
  });

  it('keeps the alias for one period', async () => {
    expect(await job.run()).toBe('ran');
    await pass(0.8);
    expect(await store.get(alias)).toEqual(expect.any(String));
    await pass(0.2);
    expect(await store.get(alias)).toBeUndefined();
  });
});

it('runs once at a node whose quota is used up, and records the run after a deletion', async () => {
  const node = await startNode({ storeBytesMax: 1024 * 1024, dialBackoffMaxMs: 10 });
  const store = new RaftdbClient(node.url);
  try {
    const [first, second] = [
      await startReplica(Job, { endpoints: node.url }),
      await startReplica(Job, { endpoints: node.url }),
    ];
    for (let bytes = 512 * 1024; bytes >= 1; bytes /= 2) {
      await Promise.allSettled(['a', 'b'].map((name) => store.put(`fill/${name}${bytes}`, 'x'.repeat(bytes))));
    }
    const work = jest.fn();
    await expect(first.run(work)).rejects.toMatchObject({ status: 507 });
    const waiting = second.run(work);
    expect(await store.lock('other', () => 'granted')).toBe('granted');
    await store.deletePrefix('fill/');
    expect([await waiting, work.mock.calls.length]).toEqual([undefined, 1]);
  } finally {
    await closeReplicas();
    await store.close();
    await node.stop();
  }
});

describe('tokens', () => {
  let folder: string;
  let node: RunningNode;
  let admin: RaftdbClient;

  beforeEach(async () => {
    const secret = 'ab'.repeat(32);
    folder = mkdtempSync(join(tmpdir(), 'raftdb-once-per-'));
    const rootTokenFile = join(folder, 'root-token');
    writeFileSync(rootTokenFile, secret);
    node = await startNode({ rootTokenFile, dialBackoffMaxMs: 10 });
    admin = new RaftdbClient({ endpoints: node.url, token: `root.${secret}` });
  });

  afterEach(async () => {
    await closeReplicas();
    await admin.close();
    await node.stop();
    rmSync(folder, { recursive: true });
  });

  async function replicaWith(name: string, ...extra: readonly object[]): Promise<Job> {
    const body = { name, rules: [{ access: 'write', prefix: 'l/' }, ...extra] };
    const { token } = await admin.request<{ token: string }>('POST', '/token', { body });
    return startReplica(Job, { endpoints: node.url, token });
  }

  it('needs only the rule of the lock, and replicas with different rules see the runs of each other', async () => {
    const jobs = [
      await replicaWith('narrow'),
      await replicaWith('reader', { access: 'read', prefix: 'l.done/' }),
      await replicaWith('writer', { access: 'write', prefix: 'l.done/' }),
    ];
    for (const first of jobs) {
      expect(await first.run()).toBe('ran');
      expect(await Promise.all(jobs.map((each) => each.run()))).toEqual([undefined, undefined, undefined]);
      await admin.delete('l/done/Job.run');
    }
  });
});
