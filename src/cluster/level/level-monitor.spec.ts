import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { gatewayOver } from '../../../test/support/gateway.js';
import type { Settings } from '../../platform/config/table/settings.js';
import type { RaftService } from '../../consensus/raft.service.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { Configuration } from '../../raft/index.js';
import type { Member } from '../../raft/index.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { decodeCommand, levelMax } from '../../state-machine/index.js';
import { versionOfLevel } from './member-levels.js';
import { LevelMonitor } from './level-monitor.js';

const hourMs = 3_600_000;

let monitor: LevelMonitor;
let status: RaftStatus;
/** By member: the highest level that its program reads; null: not connected. */
let readable: Record<string, number | null>;
/** What a read changes, since it waits until the node has caught up. */
let caughtUp: Partial<RaftStatus>;
let warnings: string[];

function member(id: string, role: Member['role'] = 'voter'): Member {
  return { id, instanceId: `i-${id}`, httpAddr: `${id}.test:1`, raftAddr: `${id}.test:2`, role, promote: true };
}

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
  readable = { b: levelMax, c: levelMax };
  [caughtUp, warnings] = [{}, []];
  const configuration = new Configuration([member('a'), member('b'), member('c', 'learner')]);
  const self = { nodeId: 'a', leaderId: 'a', phase: 'running', level: levelMin, configurationIndex: 5, commitIndex: 7 };
  status = { ...self, configuration, revision: 3 } as RaftStatus;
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
      status = { ...status, ...caughtUp };
    },
    recordWarning: (text: string) => warnings.push(text),
    recordEvent: () => undefined,
  };
  monitor = new LevelMonitor(raft as unknown as RaftService, gatewayOver(raft, 0), {
    electionTimeoutMs: 1000,
  } as Settings);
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
  expect(await levelAfter(hourMs - 1)).toBe(levelMin);
  expect(await levelAfter(1)).toBe(levelMax);
});

test.each([0, 4, levelMin - 1])('old data of level %d rise to the minimum at once, and no further', async (level) => {
  status = { ...status, level };
  expect(await levelAfter(hourMs - 1)).toBe(levelMin);
});

test('old data rise while a member is down and the members change, but only to the minimum', async () => {
  status = { ...status, level: 0, configurationIndex: 8 };
  readable.b = null;
  expect(await levelAfter(0)).toBe(levelMin);
  status = { ...status, configurationIndex: 5 };
  expect(await levelAfter(2 * hourMs)).toBe(levelMin);
});

test('a lone node finishes its first run only at the minimum', async () => {
  status = { ...status, level: 0, revision: 0, configuration: new Configuration([member('a')]), leaderId: null };
  caughtUp = { leaderId: 'a' };
  await monitor.run();
  expect(status.level).toBe(levelMin);
});

test('a leader that only replays its log proposes no level', async () => {
  status = { ...status, level: 0 };
  caughtUp = { level: levelMax };
  await monitor.run();
  expect(status.level).toBe(levelMax);
});

test.each([
  [7, levelMin, [expect.stringMatching(/level 7.*raftctl level raise/)]],
  [levelMin, levelMin, []],
  [7, levelMax, []],
])('a follower that catches up to level %d with a leader that reads %d warns %j', async (level, leader, expected) => {
  status = { ...status, level: 0, leaderId: 'b' };
  [caughtUp, readable.b] = [{ level }, leader];
  expect(await levelAfter(2 * hourMs)).toBe(level);
  expect(warnings).toEqual(expected);
});

test('the interval is short only below the minimum', () => {
  expect(monitor.intervalMs).toBe(1000);
  status = { ...status, level: levelMin - 1 };
  expect(monitor.intervalMs).toBe(25);
});

test('the hour begins again when a member came back with an older program', async () => {
  await levelAfter(hourMs - 1);
  readable.b = levelMin;
  expect(await levelAfter(10)).toBe(levelMin);
  readable.b = levelMax;
  expect(await levelAfter(hourMs - 1)).toBe(levelMin);
});

test.each<[string, () => void]>([
  ['a learner runs the last release', () => (readable.c = levelMin)],
  ['a member is not connected', () => (readable.b = null)],
  ['another node leads', () => (status = { ...status, leaderId: 'b' })],
  ['a change of the members is in progress', () => (status = { ...status, configurationIndex: 8 })],
])('it stays while %s', async (_what, arrange) => {
  arrange();
  expect(await levelAfter(2 * hourMs)).toBe(levelMin);
});

test('those that hold it back are named', () => {
  readable = { b: levelMin, c: null };
  expect(monitor.heldBackBy()).toEqual(['b', 'c']);
  status = { ...status, level: levelMax };
  expect(monitor.heldBackBy()).toEqual([]);
});

test('the level never exceeds what the leader itself reads', async () => {
  readable = { b: levelMax + 1, c: levelMax + 1 };
  expect(await levelAfter(hourMs)).toBe(levelMax);
});

test('each level names the first release that can be a member', () => {
  expect([0, levelMin, levelMax].map(versionOfLevel)).toEqual(['0.8.0', '0.8.0', '0.9.0']);
});
