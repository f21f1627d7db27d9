import { beforeEach, describe, expect, it } from '@jest/globals';
import { leadingNode } from '../../support/consensus/leading-node.js';
import { message } from '../../support/raft/raft-builders.js';
import type { TestNode } from '../../support/raft/raft-node.js';

describe('a follower that responds to heartbeats, but has not confirmed its first batch', () => {
  let leader: TestNode;

  beforeEach(() => {
    leader = leadingNode();
    leader.propose('x=1', 'x=2');
    leader.read();
  });

  function respondToHeartbeat(): void {
    const { currentTerm, round } = leader.state;
    leader.step(message('b->a', currentTerm, 'heartbeatResponse', { round }));
  }

  function confirm(id: string, matchIndex: number): void {
    leader.step(message(`${id}->a`, leader.state.currentTerm, 'appendEntriesResponse', { success: true, matchIndex }));
  }

  function batchSizes(): number[] {
    return leader.takeMessages().flatMap((sent) => (sent.type === 'appendEntries' ? [sent.entries.length] : []));
  }

  it('gets no entries again while its disk hangs', () => {
    respondToHeartbeat();
    respondToHeartbeat();
    expect(batchSizes()).toEqual([0, 0]);
  });

  it('gets a lost batch again when it has confirmed the probe', () => {
    respondToHeartbeat();
    confirm('b', leader.state.log.lastIndex - 3);
    expect(batchSizes()).toEqual([0, 3]);
  });

  it('gets a snapshot if the batch has been compacted', () => {
    confirm('c', leader.state.log.lastIndex);
    leader.takeSnapshot();
    leader.compact(leader.state.log.lastIndex);
    respondToHeartbeat();
    expect(leader.takeMessages().at(-1)).toMatchObject({ type: 'installSnapshot', to: 'b' });
  });
});
