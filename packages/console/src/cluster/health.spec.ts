import { expect, it } from '@jest/globals';
import { RaftdbError } from 'raftdb-client';
import type { Cluster, ErrorCode, MemberState } from 'raftdb-client';
import { healthOf } from './health.js';

function members(...states: Partial<MemberState>[]): MemberState[] {
  const common = {
    httpAddr: '',
    raftAddr: '',
    voter: true,
    role: 'follower',
    lagEntries: 0,
    lastContactMs: 0,
    healthy: true,
  } as const;
  return states.map((state, index) => ({ ...common, id: `n${index}`, ...state }));
}

const data: Cluster = {
  clusterId: 'c',
  nodeId: 'n0',
  leaderId: 'n0',
  term: 1,
  level: 9,
  levelHeldBackBy: [],
  revision: 0,
  quota: { usedBytes: 0, limitBytes: 1, limitedBy: 'n0' },
  tokensRequired: true,
  failuresTolerated: 1,
  members: members({}, {}, {}),
  changes: [],
  alarms: [],
};
const down = { healthy: false };
const node = { id: 'n0', clusterId: 'c', phase: 'running', failure: null, exclusion: null };
const storage = { usedBytes: 1, freeBytes: 0, isFull: false, encryptionKey: null, erasedIndex: 0, hasRemnants: false };

it.each<[string, Partial<Cluster>]>([
  ['Healthy', {}],
  ['Degraded', { members: members({}, {}, down) }],
  ['Degraded', { members: members({}, {}, { lagEntries: 10_001 }) }],
  ['Quorum lost', { members: members({}, down, down, { voter: false }) }],
  ['No leader', { leaderId: null }],
  ['Leader silent', { failuresTolerated: null }],
  ['Not a member', { nodeId: 'removed' }],
  ['Data diverged', { alarms: [{ code: 'STATE_DIVERGED', detail: '', members: [] }] }],
  ['Needs attention', { alarms: [{ code: 'OF_A_LATER_RELEASE', detail: '', members: [] }] }],
])('says %s (%#)', (title, change) => {
  expect(healthOf({ data: { ...data, ...change }, isCurrent: true }).title).toBe(title);
});

it('never calls an old response or a full disk healthy', () => {
  const error = new RaftdbError('', { code: 'UNREACHABLE', status: null });
  expect(healthOf({ data, isCurrent: false }).title).toBe('Checking');
  expect(healthOf({ data, isCurrent: false, error }).title).toBe('No connection');
  expect(healthOf({ data, isCurrent: true }, { status: { node, storage: { ...storage, isFull: true } } }).title).toBe(
    'Disk full',
  );
});

it('does not call a cluster with a warning healthy', () => {
  expect(healthOf({ data, isCurrent: true }, { warningCount: 1 }).title).toBe('Needs attention');
});

it('names a storage outage for as long as the node knows no members', () => {
  const status = { node: { ...node, failure: 'ECONNREFUSED' }, storage };
  expect(healthOf({ data: { ...data, members: [] }, isCurrent: true }, { status }).detail).toMatch(
    /storage: ECONNREFUSED/,
  );
  expect(healthOf({ data, isCurrent: true }, { status }).title).toBe('Healthy');
});

it('says that nothing can be saved while the probe fails, unless it knows more', () => {
  const failure = (code: ErrorCode): Error => new RaftdbError('', { code, status: null });
  const signs = { probeError: failure('NO_LEADER') };
  const titles = [
    { data: null, isCurrent: true },
    { data: null, isCurrent: false, error: failure('NOT_READY') },
    { data, isCurrent: true },
    { data: null, isCurrent: false, error: failure('UNREACHABLE') },
    { data: { ...data, leaderId: null }, isCurrent: true },
  ].map((poll) => healthOf(poll, signs).title);
  expect(titles).toEqual(['Cannot save', 'Cannot save', 'Cannot save', 'No connection', 'No leader']);
  const status = { node, storage: { ...storage, isFull: true } };
  expect(healthOf({ data, isCurrent: true }, { ...signs, status })).toMatchObject({
    title: 'Disk full',
    isOutdated: true,
  });
});

it('concludes nothing from a proxy that does not pass the probe', () => {
  const probeError = new RaftdbError('', { code: 'UNEXPECTED_ANSWER', status: 404 });
  expect(healthOf({ data, isCurrent: true }, { probeError }).title).toBe('Healthy');
});
