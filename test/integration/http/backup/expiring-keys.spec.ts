import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { backupPieces } from '../../../../src/backup-format/backup-file.js';
import { BackupReader, keysIn } from '../../../../src/backup-format/backup-reader.js';
import { stateLagMsMax } from '../../../../src/services/lease/expiry-schedule.js';
import { levelMin } from '../../../../src/shared/rules/minimum-level.js';
import { decodeCommand, encodeCommand, KeyValueStore } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import { asking, passTime, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const takenMs = Date.UTC(2030, 0, 1);

let source: HttpHarness;
let target: HttpHarness;
/** The target's monotonic clock, which is also the time of its next entry. Its state is idle, and still at time 0. */
let clockMs: number;
let afterStep: (command: Command) => void;

const setWallClock = (nowMs: number) => jest.spyOn(Date, 'now').mockReturnValue(nowMs);
const put = (key: string, ttl: string, value: unknown = 1) =>
  asking(() => source)('PUT', `/key/${key}?ttl=${ttl}`, value);
const backup = async (query = '') => (await source.app.inject(`/backup${query}`)).rawPayload;
const lifetimeOf = (key: string) => target.store.read().keyspace.lifetimeOf(key);

async function restore(payload: Buffer, headers: Record<string, string> = {}): Promise<unknown> {
  return (await target.app.inject({ method: 'POST', url: '/restore', payload, headers })).json();
}

/** The time that each key has left at the moment of the backup. */
async function timesIn(file: Buffer): Promise<(number | null)[]> {
  const times: (number | null)[] = [];
  await new BackupReader({ nowMs: takenMs }).readAll(Readable.from([file]), (block) => {
    times.push(...Array.from(keysIn(block), ({ ttlMs }) => ttlMs));
  });
  return times;
}

beforeEach(async () => {
  // Neither side needs a level that the last release lacks.
  [source, target] = [await startHttp({}, { level: levelMin }), await startHttp({}, { level: levelMin })];
  await passTime(source, 100 * hourMs);
  source.raft.leaderTime = { logMs: 100 * hourMs, sinceRevision: 0 };
  await put('sent', '3h');
  [clockMs, afterStep] = [7 * hourMs, () => undefined];
  target.raft.propose = (data) => {
    const result = target.store.apply({ index: 1, timeMs: clockMs, data });
    afterStep(decodeCommand(data).command);
    return Promise.resolve(result);
  };
  jest.spyOn(performance, 'now').mockImplementation(() => clockMs);
  setWallClock(takenMs);
});

afterEach(async () => {
  jest.restoreAllMocks();
  await Promise.all([source.close(), target.close()]);
});

describe('a backup has the time that a key has left', () => {
  it("by the leader's clock, which is ahead of its state", async () => {
    source.raft.leaderTime = { logMs: 100 * hourMs + 900, sinceRevision: 0 };
    expect(await timesIn(await backup())).toEqual([3 * hourMs - 900]);
  });

  it("less what a follower's state can lag", async () => {
    source.raft.leaderTime = null;
    expect(await timesIn(await backup())).toEqual([3 * hourMs - stateLagMsMax]);
  });

  it('less the age of a stale state, or none if that is unknown', async () => {
    source.raft.leaderTime = null;
    expect(await timesIn(await backup('?level=stale'))).toEqual([]);
    const command = { kind: 'history', bytesMax: 1e6, sinceRevision: 0, epochMs: takenMs - 102 * hourMs } as const;
    await source.raft.propose(encodeCommand({ idempotency: null, command }), { timeoutMs: 1000 });
    expect(await timesIn(await backup('?level=stale'))).toEqual([hourMs]);
  });
});

describe('a restored key', () => {
  it("has that time less the backup's age, counts towards the quota, and then expires", async () => {
    const file = await backup();
    setWallClock(takenMs + hourMs);
    expect(await restore(file)).toMatchObject({ keys: 1, leftOut: 0 });
    expect(lifetimeOf('sent')).toEqual({ ttlMs: 2 * hourMs });
    expect(target.store.peek().quota.dataBytes).toBe(source.store.peek().quota.dataBytes);
    expect(target.store.peek().nextExpiryMs).toBe(clockMs + 2 * hourMs);
    await passTime(target, 2 * hourMs);
    expect(target.store.peek().keyspace.keyCount).toBe(0);
  });

  it('gains nothing from a clock that is behind', async () => {
    const file = await backup();
    setWallClock(takenMs - hourMs);
    await restore(file);
    expect(lifetimeOf('sent')).toEqual({ ttlMs: 3 * hourMs });
  });

  it('loses the time that the restore takes, and is due at once if that was all', async () => {
    await put('a', '3h', 'x'.repeat(300_000));
    await put('short', '90s');
    const file = await backup();
    afterStep = () => {
      clockMs += minuteMs;
    };
    await restore(file);
    // Three steps precede the commit. The wait for the result of `begin` counts once more, which errs on the early side.
    const leftMs = 3 * hourMs - 4 * minuteMs;
    expect(['a', 'sent', 'short'].map(lifetimeOf)).toEqual([{ ttlMs: leftMs }, { ttlMs: leftMs }, { ttlMs: 0 }]);
    await passTime(target, 0);
    expect(target.store.read().keyspace.get('short')).toBeUndefined();
  });

  it('keeps its expiry in the snapshot of a half-staged restore', async () => {
    const copy = new KeyValueStore();
    afterStep = (command) => {
      if ('chunk' in command) {
        const reader = copy.startRestore();
        for (const piece of target.store.snapshot()) {
          reader.add(piece);
        }
        reader.finish();
      } else if ('chunkCount' in command) {
        copy.apply({ index: 1, timeMs: clockMs, data: encodeCommand({ idempotency: null, command }) });
      }
    };
    await restore(await backup());
    expect(copy.peek().nextExpiryMs).toBe(clockMs + 3 * hourMs);
  });

  it('keeps its expiry when the restore is retried', async () => {
    const [file, headers] = [await backup(), { 'idempotency-key': 'once' }];
    const first = await restore(file, headers);
    clockMs += 1000;
    expect(await restore(file, headers)).toEqual(first);
    expect(lifetimeOf('sent')).toEqual({ ttlMs: 3 * hourMs - 1000 });
  });
});

describe('a key stays out', () => {
  it('if its time has ended', async () => {
    const file = await backup();
    setWallClock(takenMs + 3 * hourMs);
    expect(await restore(file)).toMatchObject({ keys: 0, leftOut: 1 });
  });

  it.each([
    ['in log time, as before version 0.9.0, even if no clock is set', 0],
    ['beyond the longest TTL', 2 ** 52],
  ])('if its expiry is %s', async (_what, epochMs) => {
    const file = await buffer(backupPieces({ clusterId: 'other', createdMs: 0 }, source.store.backup(epochMs)));
    setWallClock(0);
    expect(await restore(file)).toMatchObject({ keys: 0, leftOut: 1 });
  });
});
