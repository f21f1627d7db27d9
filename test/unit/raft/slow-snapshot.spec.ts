import { describe, expect, it } from '@jest/globals';
import { leadingNode } from '../../support/consensus/leading-node.js';
import { electionTicks, message } from '../../support/raft/raft-builders.js';
import type { TestNode } from '../../support/raft/raft-node.js';

/** A leader that has just sent b the first of four chunks of 256 KiB. */
function sendingLeader(): TestNode {
  const leader = leadingNode({ config: { checkQuorum: false, logBytesMax: 2 ** 24 } });
  leader.propose('x'.repeat(2 ** 20));
  const { currentTerm, log } = leader.state;
  leader.step(message('c->a', currentTerm, 'appendEntriesResponse', { success: true, matchIndex: log.lastIndex }));
  leader.takeSnapshot(4);
  leader.compact(log.lastIndex);
  respondToHeartbeat(leader);
  return leader;
}

function respondToHeartbeat(leader: TestNode): void {
  leader.step(message('b->a', leader.state.currentTerm, 'heartbeatResponse', { round: leader.state.round }));
}

function askFor(leader: TestNode, nextChunk: number): void {
  const { currentTerm: term, log } = leader.state;
  const body = { snapshotIndex: log.snapshotIndex, snapshotTerm: term, nextChunk, installed: false };
  leader.step(message('b->a', term, 'installSnapshotResponse', body));
}

/** Lets election timeouts pass, and returns after which of them a chunk was repeated. */
function repeatsWithin(leader: TestNode, timeouts: number, { isSilent = false } = {}): number[] {
  const repeats: number[] = [];
  leader.takeMessages();
  for (let tick = 1; tick <= timeouts * electionTicks; tick += 1) {
    if (!isSilent) {
      respondToHeartbeat(leader);
    }
    leader.tick();
    if (leader.takeMessages().some(({ type }) => type === 'installSnapshot')) {
      repeats.push(tick / electionTicks);
    }
  }
  return repeats;
}

describe('an unacknowledged chunk of a snapshot', () => {
  it('is repeated after pauses that double up to a limit', () => {
    expect(repeatsWithin(sendingLeader(), 100)).toEqual([1, 3, 7, 15, 31, 63, 95]);
  });

  it('may take twice as long as the chunk before it', () => {
    const leader = sendingLeader();
    repeatsWithin(leader, 5);
    askFor(leader, 1);
    expect(repeatsWithin(leader, 10)).toEqual([10]);
    askFor(leader, 2);
    askFor(leader, 3);
    expect(repeatsWithin(leader, 1)).toEqual([1]);
  });

  it('is seldom repeated to a silent follower, and at once when that responds again', () => {
    const leader = sendingLeader();
    expect(repeatsWithin(leader, 70, { isSilent: true })).toEqual([32, 64]);
    expect(repeatsWithin(leader, 3)).toEqual([0.1, 2.1]);
  });
});
