import { expect, it } from '@jest/globals';
import { LoopCluster } from '../../../test/support/consensus/loop-cluster.js';
import { members } from '../../../test/support/raft/raft-builders.js';
import type { ScrubStep } from '../ports/member-messages.js';

let cluster: LoopCluster;
let timeoutTicks: number;
let steps: Map<string, ScrubStep>;

function start(ids = 'a b c'): void {
  cluster = new LoopCluster(members(ids), 0);
  timeoutTicks = cluster.elect('a').core.state.config.electionTimeoutTicks;
  steps = new Map();
  run(2);
}

function take(id: string, step: ScrubStep): void {
  steps.set(id, step);
  cluster.node(id).take({ type: 'scrub', step });
  cluster.deliver();
}

/** Each member repeats its step until it is refused, and holds the turn once it has it. @returns The holders. */
function run(timeouts: number): string[] {
  for (let tick = 0; tick < timeouts * timeoutTicks; tick += 1) {
    cluster.run(1);
    for (const [id, step] of [...steps].filter(([, each]) => each !== 'release')) {
      if (step === 'hold' || verdictOf(id) !== 'refused') {
        take(id, verdictOf(id) === 'granted' ? 'hold' : step);
      }
    }
  }
  return [...steps.keys()].filter((id) => steps.get(id) === 'hold');
}

const verdictOf = (id: string) => cluster.node(id).loop.scrubTurns.verdict;

function wait(...ids: string[]): void {
  for (const id of ids) {
    take(id, 'wait');
  }
}

it('one member scrubs at a time, and the leader last, after one transfer', () => {
  start();
  const { currentTerm } = cluster.leader.core.state;
  wait('a', 'b', 'c');
  const turns = ['b', 'c', 'a'].map((id) => {
    const turn = `${run(15).join()} ${cluster.leader.id === 'a' ? 'under a' : 'under another'}`;
    take(id, 'release');
    return turn;
  });

  expect(turns).toEqual(['b under a', 'c under a', 'a under another']);
  expect(cluster.leader.core.state.currentTerm).toBe(currentTerm + 1);
});

it('the next turn waits until the former holder has stored what was committed meanwhile', () => {
  start();
  wait('b', 'c');
  run(1);
  cluster.passes = ({ type, from }) => type !== 'appendEntriesResponse' || from !== 'b';
  cluster.leader.propose('meanwhile');
  cluster.deliver();
  take('b', 'release');
  expect(run(3)).toEqual([]);
  cluster.passes = () => true;
  expect(run(3)).toEqual(['c']);
});

it('a new leader respects the holder, and any leader forgets one that has gone silent', () => {
  start('a b c d e');
  wait('e');
  run(1);
  cluster.leader.take({ type: 'transferLeadership', target: 'b' });
  cluster.deliver();
  wait('c');
  expect([run(5), cluster.leader.id]).toEqual([['e'], 'b']);
  steps.delete('e');
  expect(run(3)).toEqual(['c']);
});

it.each([
  ['a', 'a'],
  ['a b', 'a'],
  ['a b', 'b'],
])('with the voters %s, %s is refused at once', (ids, id) => {
  start(ids);
  wait(id);
  expect(verdictOf(id)).toBe('refused');
});

it('nobody is spared while a voter of three is down, and the leader stays', () => {
  start();
  cluster.passes = ({ from, to }) => from !== 'c' && to !== 'c';
  run(2);
  wait('a', 'b', 'c');
  expect([run(3), verdictOf('a'), verdictOf('b'), cluster.leader.id]).toEqual([[], 'refused', 'refused', 'a']);
  expect(verdictOf('c')).toBe('queued');
  run(8);
  expect(verdictOf('c')).toBe('refused');
});

it('a leader keeps leading in its turn if writes are too slow for an election', () => {
  start();
  cluster.passes = ({ type }) => type !== 'appendEntriesResponse';
  cluster.leader.propose('slow');
  run(0.8);
  cluster.passes = () => true;
  run(2);
  wait('a');
  expect([run(3), cluster.leader.id, cluster.leader.core.state.isScrubbing]).toEqual([['a'], 'a', true]);
  wait('b');
  expect(run(3)).toEqual(['a']);
});

it('a leader whose transfer fails does not pause the writes again', () => {
  start();
  cluster.passes = ({ type }) => type !== 'timeoutNow';
  wait('a');
  expect([run(5), cluster.sent.filter(({ type }) => type === 'timeoutNow').length]).toEqual([['a'], 1]);
});
