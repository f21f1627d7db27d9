import { beforeEach, describe, expect, it } from '@jest/globals';
import { LoopCluster } from '../../../test/support/consensus/loop-cluster.js';
import { members, message } from '../../../test/support/raft/raft-builders.js';
import type { LeadershipTransferRequest } from '../ports/member-messages.js';

let cluster: LoopCluster;

beforeEach(() => {
  cluster = new LoopCluster(members('a b c'), 0);
  cluster.elect('a');
});

/** The target of the leader a after a request of another member; null: it transfers nothing. */
function targetAfter(from: string, changes: Partial<LeadershipTransferRequest> = {}): string | null {
  const { core } = cluster.leader;
  const request = message(`${from}->a`, core.state.currentTerm, 'leadershipTransferRequest');
  cluster.leader.take({ type: 'message', message: { ...request, ...changes } });
  return core.state.leadershipTransfer?.target ?? null;
}

describe('leadership is transferred on request', () => {
  it.each(['a', 'b', 'c'])('to the voter that is named, whoever is asked: %s', (asked) => {
    cluster.node(asked).take({ type: 'transferLeadership', target: 'c' });
    cluster.deliver();
    expect(cluster.leader.id).toBe('c');
  });

  it('to the voter that the leader chooses where none is named', () => {
    expect(targetAfter('b')).toBe('b');
  });

  it('only for members, on the data directory that was admitted', () => {
    expect(targetAfter('z')).toBeNull();
    expect(targetAfter('b', { fromInstance: 'wiped' })).toBeNull();
  });

  it('only in the term of the request', () => {
    expect(targetAfter('b', { term: cluster.leader.core.state.currentTerm - 1 })).toBeNull();
    expect(targetAfter('b', { term: cluster.leader.core.state.currentTerm + 1 })).toBeNull();
  });

  it('once: a transfer in progress goes on', () => {
    expect(targetAfter('b', { target: 'b' })).toBe('b');
    expect(targetAfter('b', { target: 'c' })).toBe('b');
  });
});
