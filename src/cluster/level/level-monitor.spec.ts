import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { gatewayOver } from '../../../test/support/gateway.js';
import type { Settings } from '../../config/table/settings.js';
import type { Enrollment } from '../../consensus/enrollment.js';
import type { RaftService } from '../../consensus/raft.service.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { Configuration } from '../../raft/index.js';
import type { Member } from '../../raft/index.js';
import { decodeCommand, levelMax, authLevel } from '../../state-machine/index.js';
import { versionOfLevel } from './member-levels.js';
import { LevelMonitor } from './level-monitor.js';

const hourMs = 3_600_000;

let monitor: LevelMonitor;
let status: RaftStatus;
/** By member: the highest level that its program reads; null: not connected. */
let readable: Record<string, number | null>;
let hasFounded: boolean;

function member(id: string, role: Member['role'] = 'voter'): Member {
  return { id, instanceId: `i-${id}`, httpAddr: `${id}.test:1`, raftAddr: `${id}.test:2`, role, promote: true };
}

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
  readable = { b: levelMax, c: levelMax };
  hasFounded = false;
  const configuration = new Configuration([member('a'), member('b'), member('c', 'learner')]);
  const self = { nodeId: 'a', leaderId: 'a', phase: 'running', level: 0, configurationIndex: 5, commitIndex: 7 };
  status = { ...self, configuration, revision: 3, appliedIndex: 7, lastLogIndex: 7 } as RaftStatus;
  const raft = {
    status: () => status,
    get level() {
      return status.level;
    },
    readableLevel: (id: string) => readable[id] ?? null,
    proposeOwn: (data: Uint8Array) => {
      const { command } = decodeCommand(data);
      status = { ...status, level: command.kind === 'level' ? command.level : NaN };
      return Promise.resolve({ kind: 'levelRaised', level: status.level, revision: 0 });
    },
    readOwn: async () => {
      await Promise.resolve();
      status = { ...status, leaderId: 'a' };
    },
    recordEvent: () => undefined,
  };
  const enrollment = {
    get bootstrappedAtMs() {
      return hasFounded ? 0 : null;
    },
  };
  monitor = new LevelMonitor(
    raft as unknown as RaftService,
    gatewayOver(raft, 0),
    enrollment as unknown as Enrollment,
    { electionTimeoutMs: 1000 } as Settings,
  );
});

afterEach(() => {
  jest.useRealTimers();
});

async function levelAfter(waitMs: number): Promise<number> {
  await monitor.run();
  jest.advanceTimersByTime(waitMs);
  await monitor.run();
  return status.level;
}

test('the level rises an hour after all members can read the next one', async () => {
  expect(await levelAfter(hourMs - 1)).toBe(0);
  expect(await levelAfter(1)).toBe(levelMax);
});

test('the leader of the cluster that this process founded waits for nothing but its members', async () => {
  hasFounded = true;
  readable.b = null;
  expect(await levelAfter(0)).toBe(0);
  readable.b = levelMax;
  expect(await levelAfter(0)).toBe(levelMax);
});

test.each(['first', 'second'])('a lone new node finishes its %s start only at the highest level', async (start) => {
  hasFounded = start === 'first';
  status = { ...status, revision: 0, configuration: new Configuration([member('a')]), leaderId: null };
  await monitor.run();
  expect(status.level).toBe(levelMax);
});

test('a leader that has restarted since the bootstrap does not wait, once it knows that nothing was ever written', async () => {
  status = { ...status, revision: 0, appliedIndex: 1 };
  expect(await levelAfter(0)).toBe(0);
  status = { ...status, appliedIndex: 7 };
  expect(await levelAfter(0)).toBe(levelMax);
});

test('the interval is short only from a bootstrap until the level rises, and for ten seconds at most', () => {
  expect(monitor.intervalMs).toBe(1000);
  hasFounded = true;
  expect(monitor.intervalMs).toBe(25);
  status = { ...status, level: levelMax };
  expect(monitor.intervalMs).toBe(1000);
  status = { ...status, level: 0 };
  jest.advanceTimersByTime(10_000);
  expect(monitor.intervalMs).toBe(1000);
});

test('the hour begins again when a member came back with an older program', async () => {
  await levelAfter(hourMs - 1);
  readable.b = 0;
  expect(await levelAfter(10)).toBe(0);
  readable.b = levelMax;
  expect(await levelAfter(hourMs - 1)).toBe(0);
});

test.each<[string, () => void]>([
  ['a learner reads level 0 alone', () => (readable.c = 0)],
  ['a member is not connected', () => (readable.b = null)],
  ['another node leads', () => (status = { ...status, leaderId: 'b' })],
  ['a change of the members is in progress', () => (status = { ...status, configurationIndex: 8 })],
])('it stays while %s', async (_what, arrange) => {
  arrange();
  expect(await levelAfter(2 * hourMs)).toBe(0);
});

test('those that hold it back are named', () => {
  readable = { b: 0, c: null };
  expect(monitor.heldBackBy()).toEqual(['b', 'c']);
  status = { ...status, level: levelMax };
  expect(monitor.heldBackBy()).toEqual([]);
});

test('a new cluster of mixed versions gets their common level at once, and the next one an hour after its upgrade', async () => {
  hasFounded = true;
  readable.b = authLevel;
  expect(await levelAfter(0)).toBe(authLevel);
  expect(await levelAfter(2 * hourMs)).toBe(authLevel);
  expect(monitor.heldBackBy()).toEqual(['b']);
  readable.b = levelMax;
  expect(await levelAfter(hourMs - 1)).toBe(authLevel);
  expect(await levelAfter(1)).toBe(levelMax);
});

test('time spent waiting for one level does not count for a higher one', async () => {
  readable.b = authLevel;
  await levelAfter(hourMs - 1);
  readable.b = levelMax;
  expect(await levelAfter(hourMs - 1)).toBe(0);
});

test('the level never exceeds what the leader itself reads', async () => {
  readable = { b: levelMax + 1, c: levelMax + 1 };
  expect(await levelAfter(hourMs)).toBe(levelMax);
});

test('each level names the first release that reads it', () => {
  expect([0, 1, 4, 5, 6, 7, 8].map(versionOfLevel)).toEqual([
    '0.1.0',
    '0.2.0',
    '0.2.0',
    '0.3.0',
    '0.4.0',
    '0.5.0',
    '0.6.0',
  ]);
});
