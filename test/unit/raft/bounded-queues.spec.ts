import { expect, it } from '@jest/globals';
import { command, message } from '../../support/raft/raft-builders.js';
import { TestNode } from '../../support/raft/raft-node.js';

it('a follower with a hung disk queues a limited number of responses, and responds again when the disk works', () => {
  const follower = new TestNode('b', { isManual: true });
  const { lastIndex: prevLogIndex, lastTerm: prevLogTerm } = follower.state.log;
  const probe = message('a->b', 5, 'appendEntries', { prevLogIndex, prevLogTerm, entries: [] });
  follower.step(...Array.from({ length: 2000 }, () => probe));
  expect(follower.writes.length).toBe(1024);

  follower.step({ ...probe, entries: [command(prevLogIndex + 1, 5)] });
  follower.settle();
  expect(follower.takeMessages().at(-1)).toMatchObject({ success: true, matchIndex: prevLogIndex + 1 });
  follower.step(probe);
  follower.settle();
  expect(follower.takeMessages()).toMatchObject([{ success: true }]);
});

it('a follower returns its reads to their callers when the leader sends heartbeats but never responds', () => {
  const follower = new TestNode('b');
  const heartbeat = message('a->b', 5, 'heartbeat', { round: 1 });
  follower.step(heartbeat);
  const id = follower.read();
  for (let round = 0; round < 300; round += 1) {
    follower.tick(2 * follower.state.config.heartbeatIntervalTicks);
    follower.step(heartbeat);
  }
  expect(follower.readOutcomes).toEqual([{ ids: [id], readIndex: null }]);
  expect(follower.state.forwardedReads.isEmpty).toBe(true);
});
