import { describe, expect, it } from '@jest/globals';
import type { MembershipChange } from '../../../src/raft/index.js';
import { leadingNode } from '../../support/consensus/leading-node.js';
import { durableState, electionTicks, instanceOf, members, message } from '../../support/raft/raft-builders.js';
import type { TestNode } from '../../support/raft/raft-node.js';

/** The leader a of `configuration` after answers of `heard` to its first entry; no other member ever answered. */
function leaderThatHears(configuration: string, heard: readonly string[]): TestNode {
  const node = leadingNode({ durable: durableState({ configuration: members(configuration) }) });
  for (const id of heard) {
    node.step(message(`${id}->a`, 1, 'appendEntriesResponse', { matchIndex: 1 }));
  }
  node.takeMessages();
  return node;
}

const removed = (id: string): MembershipChange => ({ kind: 'remove', id });

function replaced(id: string, { instanceId = `${id}-new` as string | null, promote = true } = {}): MembershipChange {
  const member = { id, instanceId, httpAddr: `${id}:80`, raftAddr: `${id}:90`, promote };
  return { kind: 'join', member, replace: true };
}

/** Every way to members with a voter less. */
const waysOut: readonly (readonly [string, (id: string) => MembershipChange])[] = [
  ['removed', removed],
  ['replaced by a new instance', replaced],
  ['replaced by whichever instance comes next', (id) => replaced(id, { instanceId: null })],
  ['replaced by a learner for good', (id) => replaced(id, { promote: false })],
];

/** What becomes of the change; null: it is appended. What the leader would answer before is the same, and changes nothing. */
function refusalOf(leader: TestNode, change: MembershipChange): string | null {
  const before = leader.state.configuration;
  const foretold = leader.core.changeRefusal(change);
  expect(leader.state.configuration).toBe(before);
  leader.change(change);
  const outcome = leader.proposalOutcomes.at(-1);
  const reason = outcome?.kind === 'refused' ? outcome.reason : null;
  expect(foretold).toBe(reason);
  return reason;
}

/** Lets an election timeout pass in which only `heard` answer. */
function pass(leader: TestNode, heard: readonly string[]): void {
  leader.tick(electionTicks);
  for (const id of heard) {
    leader.step(message(`${id}->a`, 1, 'heartbeatResponse', { round: 1, durableIndex: 1 }));
  }
}

describe.each(waysOut)('a voter is %s', (_way, goes) => {
  it('where the leader has contact with a majority of the others, also without contact with the member itself', () => {
    const leader = leaderThatHears('a b c d', ['b', 'c']);
    pass(leader, ['b', 'c']);
    expect(refusalOf(leader, goes('d'))).toBeNull();
    expect(leader.state.configuration.voterIds).toEqual(['a', 'b', 'c']);
  });

  it('never without contact with a majority of the others', () => {
    const leader = leaderThatHears('a b c', ['b', 'c']);
    pass(leader, ['b']);
    expect(refusalOf(leader, goes('b'))).toBe('quorumAtRisk');
    expect(leader.state.configuration.voterIds).toEqual(['a', 'b', 'c']);
    expect(refusalOf(leader, goes('c'))).toBeNull();
  });

  it('never where the majority that is left counts on a voter that lost what it had acknowledged', () => {
    const leader = leaderThatHears('a b c', ['b', 'c']);
    pass(leader, ['b', 'c']);
    leader.step(message('c->a', 1, 'heartbeatResponse', { round: 2, durableIndex: 0 }));
    expect(refusalOf(leader, goes('b'))).toBe('quorumAtRisk');
    expect(refusalOf(leader, goes('c'))).toBeNull();
  });

  it('only after a new leader had time for contact with the others', () => {
    const leader = leaderThatHears('a b c', ['b']);
    expect(refusalOf(leader, goes('b'))).toBe('notReady');
    leader.step(message('c->a', 1, 'appendEntriesResponse', { matchIndex: 1 }));
    expect(refusalOf(leader, goes('b'))).toBeNull();
  });

  it('not where it is the only one', () => {
    const leader = leaderThatHears('a', []);
    expect(refusalOf(leader, goes('a'))).toBe('lastVoter');
    expect(leader.state.configuration.voterIds).toEqual(['a']);
  });
});

describe('a learner', () => {
  it.each(waysOut)('is %s whoever is heard: it counts in no majority', (_way, goes) => {
    const configuration = members('a b c', 'd');
    const leader = leadingNode({ durable: durableState({ configuration }) });
    leader.step(message('b->a', 1, 'appendEntriesResponse', { matchIndex: 1 }));
    pass(leader, ['b']);
    expect(refusalOf(leader, goes('d'))).toBeNull();
    expect(leader.state.configuration.voterIds).toEqual(['a', 'b', 'c']);
  });

  it('that is none cannot be removed', () => {
    expect(refusalOf(leaderThatHears('a', []), removed('z'))).toBe('unknownMember');
  });
});

describe('a silent member', () => {
  const remove = (leader: TestNode, changes: object = {}): readonly string[] => {
    leader.core.removeSilent({ id: 'd', instanceId: instanceOf('d'), term: leader.state.currentTerm, ...changes });
    leader.takeMessages();
    return leader.state.configuration.voterIds;
  };

  it('is removed by the leader that has no contact with it', () => {
    const leader = leaderThatHears('a b c d', ['b', 'c']);
    pass(leader, ['b', 'c']);
    expect(remove(leader)).toEqual(['a', 'b', 'c']);
  });

  it('stays where this leader has contact with it, in another term, as another instance, and where too few would be left', () => {
    const leader = leaderThatHears('a b c d', ['b', 'c']);
    pass(leader, ['b', 'c', 'd']);
    expect(remove(leader)).toHaveLength(4);
    pass(leader, ['b', 'c']);
    expect(remove(leader, { term: leader.state.currentTerm - 1 })).toHaveLength(4);
    expect(remove(leader, { instanceId: 'another' })).toHaveLength(4);
    pass(leader, ['b']);
    pass(leader, []);
    expect(remove(leader)).toHaveLength(4);
  });
});

describe('a member is replaced', () => {
  const address = { httpAddr: 'd:80', raftAddr: 'd:90' };
  const replaceBy = (leader: TestNode, instanceId: string | null): void => {
    leader.change({ kind: 'join', member: { id: 'd', instanceId, ...address, promote: true }, replace: true });
  };

  it('by the next instance under its id where the request names none', () => {
    const leader = leaderThatHears('a b c d', ['b', 'c', 'd']);
    replaceBy(leader, null);
    expect(leader.state.configuration.member('d')).toMatchObject({ role: 'learner', instanceId: '' });
  });

  it('by the instance that is named', () => {
    const leader = leaderThatHears('a b c d', ['b', 'c', 'd']);
    replaceBy(leader, 'd-new');
    expect(leader.state.configuration.member('d')).toMatchObject({ role: 'learner', instanceId: 'd-new' });
  });

  it('not by itself: the same instance stays what it is', () => {
    const leader = leaderThatHears('a b c d', ['b', 'c', 'd']);
    replaceBy(leader, instanceOf('d'));
    expect(leader.state.configuration.member('d')).toMatchObject({ role: 'voter', instanceId: instanceOf('d') });
  });
});
