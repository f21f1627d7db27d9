import { beforeEach, expect, it } from '@jest/globals';
import { leadingNode } from '../../../test/support/consensus/leading-node.js';
import { durableState, members, message } from '../../../test/support/raft/raft-builders.js';
import type { TestNode } from '../../../test/support/raft/raft-node.js';
import { PurgePoint } from './purge-point.js';

const eraseIndex = 3;
let node: TestNode;
let point: PurgePoint;

beforeEach(() => {
  node = leadingNode({ durable: durableState({ configuration: members('a') }) });
  node.propose('leak', 'erase', 'later');
  point = new PurgePoint(node.core);
});

function updated(isTaking = false, erasedIndex = eraseIndex): number {
  point.request(erasedIndex);
  point.update(isTaking);
  return point.index;
}

it('waits for a snapshot of the erase and for the end of any other, and then frees the log in memory through it', () => {
  expect(updated()).toBe(0);
  node.takeSnapshot();
  expect([updated(true), updated(), node.state.log.firstIndex > eraseIndex]).toEqual([0, eraseIndex, true]);
});

it('waits for the writes that are outstanding then, but not for later ones', () => {
  const writes = { sequence: 5, outstandingCount: 2 };
  const log = { snapshotIndex: eraseIndex, firstIndex: eraseIndex + 1, writes };
  point = new PurgePoint({ state: { log }, compact: () => undefined } as never);

  expect(updated()).toBe(0);
  writes.sequence = 6;
  expect(updated()).toBe(0);
  writes.sequence = 7;
  expect(updated()).toBe(eraseIndex);
});

it('finishes one erase although later ones are always ahead of the snapshot', () => {
  updated();
  node.takeSnapshot();
  node.propose('later erase');
  expect(updated(false, node.state.lastApplied)).toBe(eraseIndex);
});

it.each([
  ['has stored them', 1, true],
  ['has not stored them for long', 60, false],
])('keeps the entries for a follower that responds, until it %s', (_until, timeouts, stores) => {
  node = leadingNode({ durable: durableState({ configuration: members('a b c') }) });
  node.propose('leak', 'erase', 'later');
  const { currentTerm, log, config } = node.state;
  const hear = (id: string) => {
    node.step(message(`${id}->a`, currentTerm, 'heartbeatResponse'));
  };
  const store = (id: string) => {
    node.step(message(`${id}->a`, currentTerm, 'appendEntriesResponse', { matchIndex: log.lastIndex }));
  };
  store('b');
  hear('c');
  node.takeSnapshot();
  point = new PurgePoint(node.core);
  expect([updated(), log.firstIndex]).toEqual([0, 1]);

  for (let tick = 0; tick < timeouts * config.electionTimeoutTicks; tick += 1) {
    node.tick();
    ['b', 'c'].forEach(stores ? store : hear);
  }
  expect(updated()).toBe(eraseIndex);
});
