import { describe, expect, it } from '@jest/globals';
import { leadingNode } from '../../../test/support/consensus/leading-node.js';
import { durableState, members, message } from '../../../test/support/raft/raft-builders.js';
import { TestNode } from '../../../test/support/raft/raft-node.js';
import type { PeerMessage } from '../ports/member-messages.js';
import { MemberMessenger } from './member-messenger.js';

const durable = durableState({ configuration: members('a b c', 'd') });

function messengerOf({ core }: TestNode, sent: PeerMessage[] = []): MemberMessenger {
  return new MemberMessenger(core, { send: (each) => sent.push(each) });
}

/** Node a, which follows b in term 1. */
function follower(): TestNode {
  const node = new TestNode('a', { durable });
  node.step(message('b->a', 1, 'heartbeat'));
  return node;
}

describe('MemberMessenger', () => {
  it('sends in the name and the current term of this node', () => {
    const sent: PeerMessage[] = [];
    messengerOf(follower(), sent).send({ type: 'progressRequest', to: 'b', request: 3 });
    expect(sent).toEqual([message('a->b', 1, 'progressRequest', { request: 3 })]);
  });

  it('takes a question for one of the leader where its sender leads the current term', () => {
    const messenger = messengerOf(follower());
    expect(messenger.isFromLeader({ from: 'b', term: 1 })).toBe(true);
    expect(messenger.isFromLeader({ from: 'c', term: 1 })).toBe(false);
    expect(messenger.isFromLeader({ from: 'b', term: 0 })).toBe(false);
    expect(messenger.isFromLeader({ from: 'b', term: 2 })).toBe(false);
  });

  it('takes an answer where this node leads its term, from members on the data directories that were admitted', () => {
    const answer = message('d->a', 1, 'compareStateResponse');
    const messenger = messengerOf(leadingNode({ durable }));
    expect(messenger.isToLeader(answer)).toBe(true);
    expect(messenger.isToLeader({ ...answer, term: 0 })).toBe(false);
    expect(messenger.isToLeader({ ...answer, fromInstance: 'wiped' })).toBe(false);
    expect(messenger.isToLeader(message('e->a', 1, 'compareStateResponse'))).toBe(false);
    expect(messengerOf(follower()).isToLeader(answer)).toBe(false);
  });

  it('takes nothing of anybody for a question of the leader where this node leads', () => {
    const messenger = messengerOf(leadingNode({ durable }));
    expect(messenger.isFromLeader({ from: 'b', term: 1 })).toBe(false);
  });
});
