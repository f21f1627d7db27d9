import { describe, expect, test } from '@jest/globals';
import { Configuration } from '../../raft/index.js';
import type { Member } from '../../raft/index.js';
import { missingAlarm, MissingMembers } from './missing-members.js';
import type { MissingMember } from './missing-members.js';

const electionTimeoutMs = 1000;

function member(id: string, changes: Partial<Member> = {}): Member {
  const address = `${id}.test:1`;
  return { id, instanceId: `i-${id}`, httpAddr: address, raftAddr: address, role: 'voter', promote: true, ...changes };
}

const configuration = new Configuration([
  member('a'),
  member('b'),
  member('c', { role: 'learner' }),
  member('d', { role: 'learner', instanceId: '' }),
]);
const status = { term: 1, leaderId: 'a', configuration };

function heard(id: string, lastContactMs: number | null, healthy = false) {
  return { id, matchIndex: 1, lastContactMs, healthy };
}

test('a member that was heard and is silent is missing at once, with its rank and the time', () => {
  const members = new MissingMembers(electionTimeoutMs);
  const progress = [heard('a', 0, true), heard('b', 5000), heard('c', 1200)];
  expect(members.find({ nowMs: 0, status, progress })).toEqual([
    { id: 'b', isVoter: true, hasLostData: false, silentMs: 5000 },
    { id: 'c', isVoter: false, hasLostData: false, silentMs: 1200 },
  ]);
});

test('one that was never heard is given time, anew under each leader; a place kept for a node is not missing', () => {
  const members = new MissingMembers(electionTimeoutMs);
  const progress = [heard('a', 0, true), heard('b', null), heard('d', null)];
  members.record(0, status);
  expect(members.find({ nowMs: 2999, status, progress })).toEqual([]);
  expect(members.find({ nowMs: 3000, status, progress })).toMatchObject([{ id: 'b', silentMs: 3000 }]);
  const next = { ...status, term: 2 };
  members.record(3000, next);
  expect(members.find({ nowMs: 3000, status: next, progress })).toEqual([]);
});

test('one that is heard and does not count has lost its data', () => {
  const members = new MissingMembers(electionTimeoutMs);
  expect(members.find({ nowMs: 0, status, progress: [heard('b', 100)] })).toMatchObject([
    { id: 'b', hasLostData: true },
  ]);
});

const voter = (id: string): MissingMember => ({ id, isVoter: true, hasLostData: false });

describe('missingAlarm', () => {
  test('says nothing where nobody is missing', () => {
    expect(missingAlarm(3, [])).toBeNull();
  });

  test.each<[number, readonly MissingMember[], string, string]>([
    [
      3,
      [voter('n3')],
      'MEMBER_MISSING',
      'missing: n3. Reads and writes continue, but with one more voter lost nothing can be written: 2 of 3 voters are reachable, and a quorum needs 2',
    ],
    [
      5,
      [voter('n3')],
      'MEMBER_MISSING',
      'missing: n3. Reads and writes continue, even with 1 more lost: 4 of 5 voters are reachable, and a quorum needs 3',
    ],
    [
      3,
      [
        { id: 'n4', isVoter: false, hasLostData: false },
        { ...voter('n3'), hasLostData: true },
      ],
      'MEMBER_MISSING',
      'missing: n4 (a learner), n3 (lost its data: replace it). Reads and writes continue, but with one more voter lost nothing can be written: 2 of 3 voters are reachable, and a quorum needs 2',
    ],
    [
      3,
      [voter('n2'), voter('n3')],
      'QUORUM_LOST',
      'missing: n2, n3. Until 1 of them is back nothing can be written here, and only reads with level=stale are answered: 1 of 3 voters is reachable, and a quorum needs 2. Check their processes, their DNS names and the network first. If their data is lost, see GET /cluster/recovery',
    ],
    [
      2,
      [voter('n2')],
      'QUORUM_LOST',
      'missing: n2. Until it is back nothing can be written here, and only reads with level=stale are answered: 1 of 2 voters is reachable, and a quorum needs 2. Check their processes, their DNS names and the network first. If their data is lost, see GET /cluster/recovery',
    ],
  ])('of %i voters and who is missing of them', (voters, missing, code, detail) => {
    expect(missingAlarm(voters, missing)).toEqual({ code, members: missing.map(({ id }) => id), detail });
  });
});
