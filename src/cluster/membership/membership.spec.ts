import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { SingleNodeRaft } from '../../../test/support/consensus/single-node-raft.js';
import { instanceOf, member } from '../../../test/support/raft/raft-builders.js';
import type { Settings } from '../../platform/config/table/settings.js';
import type { RaftService } from '../../consensus/raft.service.js';
import type { Access } from '../../services/auth/access.js';
import { AuditLog } from '../../services/auth/audit-log.js';
import { Deadline } from '../../services/context/request-context.js';
import { Expiries } from '../../services/gateway/expiries.js';
import { ReadBarrier } from '../../services/gateway/read-barrier.js';
import { KeyValueStore, levelMax } from '../../state-machine/index.js';
import type { JoinBody } from '../dto/members.dto.js';
import type { LevelMonitor } from '../level/level-monitor.js';
import type { MembersFile } from '../removal/members-file.js';
import { ClusterAdminService } from './cluster-admin.service.js';
import { MembershipService } from './membership.service.js';

const call = {
  client: null,
  address: '',
  operation: '',
  deadline: new Deadline(60_000),
  isGone: () => false,
  isMember: false,
};

let raft: SingleNodeRaft;
let file: { isGiven: boolean; hasNoPlaceFor: () => boolean };
let level: Pick<LevelMonitor, 'nextLevel' | 'heldBackBy' | 'raise'>;
let access: Pick<Access, 'require'>;
let admin: ClusterAdminService;
let membership: MembershipService;

function node(id: string, changes: Partial<JoinBody> = {}): JoinBody {
  return { ...member(id), clusterId: null, learner: false, replace: false, ...changes };
}

// This node is `a`, and leads `b` and `c`.
beforeEach(() => {
  const store = new KeyValueStore();
  raft = new SingleNodeRaft(member('a'), store);
  raft.configuration = raft.configuration.with(member('b')).with(member('c'));
  file = { isGiven: false, hasNoPlaceFor: () => false };
  level = { nextLevel: () => null, heldBackBy: () => ['b', 'c'], raise: (target) => Promise.resolve(target) };
  access = { require: () => undefined };
  const service = raft as unknown as RaftService;
  const membersFile = file as unknown as MembersFile;
  const settings = { auditFile: null } as Settings;
  const audit = new AuditLog(settings);
  const barrier = new ReadBarrier(service, store, undefined as never);
  const expiries = new Expiries(service, store, barrier, settings);
  admin = new ClusterAdminService(
    service,
    membersFile,
    level as LevelMonitor,
    audit,
    access as Access,
    barrier,
    expiries,
  );
  membership = new MembershipService(service, membersFile, admin, audit, expiries);
});

describe('MembershipService', () => {
  test('a node must support the feature level, and an operator who adds one need not', () => {
    jest.spyOn(raft, 'level', 'get').mockReturnValue(levelMax);
    const check = (instanceId: string | null, supportedLevel: number) => (): void => {
      membership.requireCompatible(node('d', { instanceId }), supportedLevel);
    };
    expect(check('d1', levelMax - 1)).toThrow('too old');
    expect(check('d1', NaN)).toThrow('too old');
    expect(check('d1', levelMax)).not.toThrow();
    expect(check(null, 0)).not.toThrow();
  });

  test('beyond the configured size, only a current instance may join, to update its addresses', async () => {
    file.hasNoPlaceFor = () => true;
    for (const refused of [node('d'), node('c', { instanceId: 'new', replace: true })]) {
      await expect(membership.join(call, refused)).rejects.toMatchObject({ code: 'NOT_WANTED' });
    }
    await membership.join(call, node('c', { httpAddr: 'moved:80' }));
    expect(raft.changes).toMatchObject([{ member: { instanceId: instanceOf('c'), httpAddr: 'moved:80' } }]);
  });

  test('the token of nodes permits a join without a quorum read, but no removal', async () => {
    access.require = () => {
      throw new Error('not an admin');
    };
    const asNode = { ...call, isMember: true };
    await membership.join(asNode, node('d'));
    expect(raft.levels).toEqual([]);
    await expect(membership.join(call, node('e'))).rejects.toThrow('not an admin');
    await expect(membership.remove(asNode, 'd')).rejects.toThrow('not an admin');
    expect(raft.changes).toMatchObject([{ kind: 'join', member: { id: 'd' } }]);
  });

  test.each([
    ['a follower forwards its own replacement', 'b', 'a', []],
    ['a follower forwards the replacement of the leader', 'b', 'b', []],
    ['the leader steps down and forwards its own replacement', 'a', 'a', [null]],
  ])('%s', async (_name, leaderId, id, transfers) => {
    raft.leaderId = leaderId;
    const result = await membership.join(call, node(id, { instanceId: null, replace: true }));
    expect(result).toEqual({ kind: 'forward', leaderAddress: member('b').httpAddr });
    expect([raft.handOvers, raft.changes]).toEqual([transfers, []]);
  });

  test.each([
    ['of another follower', 'c', null],
    ['of a leader whose new instance requests it', 'b', 'new'],
  ])('a follower proposes the replacement %s', async (_name, id, instanceId) => {
    raft.leaderId = 'b';
    expect(await membership.join(call, node(id, { instanceId, replace: true }))).toMatchObject({ kind: 'committed' });
    expect(raft.changes).toMatchObject([{ member: { id }, replace: true }]);
  });
});

describe('ClusterAdminService', () => {
  test('raises the level as far as all members support it, although they lack the highest', async () => {
    level.nextLevel = () => levelMax - 1;
    expect(await admin.raiseLevel(call)).toBe(levelMax - 1);
  });

  test('names the members that prevent any higher level', async () => {
    const raised = admin.raiseLevel(call);
    await expect(raised).rejects.toMatchObject({ code: 'UPGRADE_PENDING' });
    await expect(raised).rejects.toThrow('b, c cannot read');
  });

  test('refuses a size without a members file', async () => {
    await expect(admin.announceSize(call, { members: 2, drainOnly: false })).rejects.toMatchObject({
      code: 'CONFLICT',
    });
  });
});
