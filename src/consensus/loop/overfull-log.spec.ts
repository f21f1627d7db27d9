import { beforeEach, expect, it } from '@jest/globals';
import { electionTicks } from '../../../test/support/raft/raft-builders.js';
import { RaftCluster } from '../../../test/support/raft/raft-cluster.js';
import { OverfullLog } from './overfull-log.js';

let cluster: RaftCluster;

beforeEach(() => {
  cluster = new RaftCluster(['a', 'b', 'c']);
  cluster.elect('a').propose('x=0');
  cluster.run(electionTicks);
  cluster.node('a').propose('x=1');
});

/** Lets an election timeout pass in which the log of c is overfull. @returns How many batches it has ignored. */
function runOverfull(): number {
  const log = new OverfullLog(cluster.node('c').core, 0);
  let ignored = 0;
  for (let tick = 0; tick < electionTicks; tick += 1) {
    cluster.nodes.forEach((node) => node.tick());
    for (let sent = cluster.take(); sent.length > 0; sent = cluster.take()) {
      for (const message of sent) {
        if (message.to === 'c' && log.ignores(message)) {
          ignored += 1;
        } else if (message.from !== 'c' || !log.withholds(message)) {
          cluster.node(message.to).step(message);
        }
      }
    }
  }
  return ignored;
}

function expectCaughtUp(): void {
  expect(cluster.node('c').state.commitIndex).toBe(cluster.node('a').state.log.lastIndex);
}

it('the leader stops sending ignored entries, and resumes with the first heartbeat after there is room', () => {
  expect([runOverfull(), runOverfull()]).toEqual([2, 0]);
  cluster.run(cluster.node('a').state.config.heartbeatIntervalTicks);
  expectCaughtUp();
});

it("the follower still gets the leader's snapshot", () => {
  runOverfull();
  const leader = cluster.node('a');
  leader.takeSnapshot();
  leader.compact(leader.state.log.lastIndex);
  runOverfull();
  expectCaughtUp();
});

it('the follower repeats a lost acknowledgement that a commit needs', () => {
  cluster.cut('b');
  cluster.deliver({ to: 'c' });
  cluster.drop({ from: 'c' });
  runOverfull();
  expectCaughtUp();
});
