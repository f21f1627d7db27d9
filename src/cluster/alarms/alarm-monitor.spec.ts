import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Settings } from '../../platform/config/table/settings.js';
import type { RaftService } from '../../consensus/raft.service.js';
import type { MemberProgress, RaftStatus } from '../../consensus/reports/raft-status.js';
import { Configuration } from '../../raft/index.js';
import type { Member } from '../../raft/index.js';
import type { RecoveryView } from '../recovery/recovery.dto.js';
import type { RecoveryStatusService } from '../recovery/recovery-status.service.js';
import { AlarmMonitor } from './alarm-monitor.js';

const electionTimeoutMs = 1000;
const { signal } = new AbortController();

let monitor: AlarmMonitor;
/** Everything that was said, `warn` before what somebody should look at. */
let said: string[];
let status: Pick<RaftStatus, 'nodeId' | 'instanceId' | 'leaderId' | 'term' | 'configuration' | 'commitIndex'> &
  Pick<RaftStatus, 'phase' | 'exclusion' | 'level'>;
/** Members that neither the leader hears nor anybody else reaches. */
let down: readonly string[];
/** Members with programs that read level 0 alone. */
let older: readonly string[];

function member(id: string): Member {
  const address = `${id}.test:1`;
  return { id, instanceId: `i-${id}`, httpAddr: address, raftAddr: address, role: 'voter', promote: true };
}

function progress(): MemberProgress[] {
  return status.configuration.members.map(({ id }) => {
    const isDown = down.includes(id);
    return { id, matchIndex: 1, lastContactMs: isDown ? 4000 : 0, healthy: !isDown };
  });
}

function recovery(): Pick<RecoveryView, 'isQuorumLost' | 'advice'> & { members: object[] } {
  const { members, quorumSize } = status.configuration;
  return {
    members: members.map(({ id }) => ({ id, voter: true, state: down.includes(id) ? 'absent' : 'present' })),
    isQuorumLost: members.length - down.length < quorumSize,
    advice: 'Look at their peer addresses.',
  };
}

const alarms = () => monitor.alarms(status as RaftStatus, status.leaderId === null ? null : progress());

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
  said = [];
  down = [];
  older = [];
  const configuration = new Configuration(['a', 'b', 'c'].map(member));
  const self = { nodeId: 'a', instanceId: 'i-a', leaderId: 'a', term: 1, commitIndex: 7 };
  status = { ...self, configuration, phase: 'running', exclusion: null, level: 1 };
  const raft = {
    status: () => status,
    readableLevel: (id: string) => (older.includes(id) ? 0 : null),
    memberProgress: () => Promise.resolve(progress()),
    recordEvent: (text: string) => said.push(text),
    recordWarning: (text: string) => said.push(`warn ${text}`),
  };
  monitor = new AlarmMonitor(
    raft as unknown as RaftService,
    { view: () => Promise.resolve(recovery()) } as unknown as RecoveryStatusService,
    { electionTimeoutMs } as unknown as Settings,
  );
});

afterEach(() => {
  jest.useRealTimers();
});

describe('the leader', () => {
  test('warns once for each change of who is missing, and says when nobody is', async () => {
    await monitor.run(signal);
    expect([said, alarms()]).toEqual([[], []]);
    down = ['c'];
    await monitor.run(signal);
    await monitor.run(signal);
    expect(said).toEqual([
      expect.stringMatching(/^warn missing: c\. .*with one more voter lost nothing can be written/),
    ]);
    expect(alarms()).toMatchObject([{ code: 'MEMBER_MISSING', members: ['c'], index: 7, sinceMs: 4000 }]);
    down = [];
    await monitor.run(signal);
    expect([said.slice(1), alarms()]).toEqual([['no member is missing any more'], []]);
  });

  test('names the version that a member needs whose program is too old', async () => {
    down = ['c'];
    older = ['c'];
    await monitor.run(signal);
    expect(said).toEqual([expect.stringContaining('c (runs a program that is too old: start raftdb 0.8.0 or later)')]);
  });

  test('that leads no longer does not take that for the end of it', async () => {
    down = ['c'];
    await monitor.run(signal);
    status = { ...status, leaderId: 'b', term: 2 };
    await monitor.run(signal);
    expect(said).toHaveLength(1);
    expect(alarms()).toMatchObject([{ code: 'MEMBER_MISSING', members: ['c'] }]);
  });
});

describe('a node without a leader', () => {
  beforeEach(async () => {
    status = { ...status, leaderId: null };
    await monitor.run(signal);
    jest.advanceTimersByTime(3 * electionTimeoutMs - 1);
    await monitor.run(signal);
    expect([said, alarms()]).toEqual([[], []]);
    jest.advanceTimersByTime(1);
  });

  test('warns that no majority is left, once, and says when there is a leader again', async () => {
    down = ['b', 'c'];
    await monitor.run(signal);
    await monitor.run(signal);
    expect(said).toEqual([
      expect.stringMatching(/^warn missing: b, c\. Until 1 of them is back nothing can be written/),
    ]);
    expect(alarms()).toMatchObject([{ code: 'QUORUM_LOST', members: ['b', 'c'], sinceMs: 3000 }]);
    status = { ...status, leaderId: 'b' };
    down = [];
    expect(alarms()).toEqual([]);
    await monitor.run(signal);
    expect(said.slice(1)).toEqual(['b is the leader: reads and writes continue']);
  });

  test('says something else where a majority answers', async () => {
    await monitor.run(signal);
    expect(alarms()).toMatchObject([{ code: 'NO_LEADER', members: [], detail: expect.stringContaining('peer addr') }]);
  });

  test('that was removed has nothing to say about the others', async () => {
    status = { ...status, exclusion: 'removed' };
    down = ['b', 'c'];
    await monitor.run(signal);
    expect([said, alarms()]).toEqual([[], []]);
  });
});
