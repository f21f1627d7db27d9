import { beforeEach, expect, it } from '@jest/globals';
import { leadingNode } from '../../../test/support/consensus/leading-node.js';
import { durableState, members } from '../../../test/support/raft/raft-builders.js';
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

function updated(isTaking = false): number {
  point.update(eraseIndex, isTaking);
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
