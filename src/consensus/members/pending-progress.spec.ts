import { describe, expect, it } from '@jest/globals';
import { leadingNode } from '../../../test/support/consensus/leading-node.js';
import { durableState, electionTicks, members, message } from '../../../test/support/raft/raft-builders.js';
import { TestNode } from '../../../test/support/raft/raft-node.js';
import type { MemberProgress, PeerMessage } from '../ports/member-messages.js';
import { MemberMessenger } from './member-messenger.js';
import { PendingProgress } from './pending-progress.js';

const durable = durableState({ configuration: members('a b c') });
const known: MemberProgress[] = [{ id: 'b', matchIndex: 9, lastContactMs: 0, healthy: true }];

/** The callers of a node, the answers that they got and the messages that went out for them. */
class Callers {
  readonly answers: unknown[] = [];
  readonly sent: PeerMessage[] = [];
  readonly pending: PendingProgress;

  constructor({ core }: TestNode) {
    this.pending = new PendingProgress(core, new MemberMessenger(core, { send: (each) => this.sent.push(each) }));
  }

  add(deadlineMs = 100): void {
    this.pending.add((progress) => this.answers.push(progress), deadlineMs);
  }

  respond(request: number, progress: MemberProgress[] | null = known): void {
    this.pending.step(message('b->a', 1, 'progressResponse', { request, members: progress }));
  }
}

/** Node a, which follows b in term 1. */
function follower(): TestNode {
  const node = new TestNode('a', { durable });
  node.step(message('b->a', 1, 'heartbeat'));
  return node;
}

describe('on a follower', () => {
  it('one question goes to the leader for all who wait, and none where nobody does', () => {
    const callers = new Callers(follower());
    callers.pending.ask();
    expect(callers.sent).toEqual([]);
    callers.add();
    callers.add();
    callers.pending.ask();
    callers.pending.ask();
    expect(callers.sent).toEqual([message('a->b', 1, 'progressRequest', { request: 1 })]);
    callers.respond(1);
    expect(callers.answers).toEqual([known, known]);
  });

  it('nobody is answered twice, or by the answer to another question', () => {
    const callers = new Callers(follower());
    callers.add();
    callers.pending.ask();
    callers.respond(2);
    expect(callers.answers).toEqual([]);
    callers.respond(1, null);
    callers.respond(1);
    expect(callers.answers).toEqual([null]);
  });

  it('callers get null once their deadline has passed, asked for or not', () => {
    const callers = new Callers(follower());
    callers.add(50);
    callers.add(200);
    callers.pending.ask();
    callers.add(60);
    callers.pending.expire(100);
    expect(callers.answers).toEqual([null, null]);
    callers.respond(1);
    expect(callers.answers).toEqual([null, null, known]);
  });

  it('callers get null when the node stops', () => {
    const callers = new Callers(follower());
    callers.add();
    callers.pending.close();
    expect(callers.answers).toEqual([null]);
  });

  it('the question of another member is answered with null', () => {
    const callers = new Callers(follower());
    callers.pending.step(message('c->a', 1, 'progressRequest', { request: 4 }));
    expect(callers.sent).toEqual([message('a->c', 1, 'progressResponse', { request: 4, members: null })]);
  });
});

describe('without a leader', () => {
  it('callers wait until there is one', () => {
    const node = new TestNode('a', { durable });
    const callers = new Callers(node);
    callers.add();
    callers.pending.ask();
    expect(callers.sent).toEqual([]);
    node.step(message('b->a', 1, 'heartbeat'));
    callers.pending.ask();
    expect(callers.sent).toHaveLength(1);
  });
});

describe('on the leader', () => {
  it('callers and other members get what it knows at once', () => {
    const leader = leadingNode({ durable });
    leader.tick(1);
    leader.step(message('b->a', 1, 'appendEntriesResponse', { matchIndex: 1 }));
    leader.tick(1);
    const callers = new Callers(leader);
    const progress = [
      { id: 'a', matchIndex: 1, lastContactMs: 0, healthy: true },
      { id: 'b', matchIndex: 1, lastContactMs: 100, healthy: true },
      { id: 'c', matchIndex: 0, lastContactMs: null, healthy: false },
    ];
    callers.add();
    callers.pending.ask();
    expect(callers.answers).toEqual([progress]);
    callers.pending.step(message('c->a', 1, 'progressRequest', { request: 7 }));
    expect(callers.sent).toEqual([message('a->c', 1, 'progressResponse', { request: 7, members: progress })]);
  });

  it('a member is healthy until there was no contact for an election timeout', () => {
    const leader = leadingNode({ config: { checkQuorum: false }, durable });
    leader.step(message('b->a', 1, 'appendEntriesResponse', { matchIndex: 1 }));
    const callers = new Callers(leader);
    for (const ticks of [electionTicks - 1, 1]) {
      leader.tick(ticks);
      callers.add();
      callers.pending.ask();
    }
    expect(callers.answers).toMatchObject([
      [{}, { healthy: true }, {}],
      [{}, { healthy: false }, {}],
    ]);
  });
});
