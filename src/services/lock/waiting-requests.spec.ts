import { describe, expect, jest, test } from '@jest/globals';
import { encodeText } from '../../shared/lib/bytes.js';
import { encodeCommand, KeyValueStore, levelMax } from '../../state-machine/index.js';
import type { Command, CommandResult } from '../../state-machine/index.js';
import { WaitingRequests } from './waiting-requests.js';
import type { AcquireCommand, WaitingOutcome } from './waiting-requests.js';

const request: AcquireCommand = {
  kind: 'lock',
  step: 'acquire',
  name: 'job',
  lease: 2,
  ttlMs: 5000,
  value: encodeText('1'),
  waits: true,
  asker: 0,
};

/** A cluster whose changes reach this node only when the test says so. */
class LateNode {
  readonly store = new KeyValueStore({ entriesMax: 100, bytesMax: 1_000_000 });
  timeMs = 0;
  index = 0;
  isConnected = true;
  readonly requests = new WaitingRequests({
    propose: (command, onEnd) => {
      onEnd(this.isConnected ? this.change(command) : null);
    },
    store: this.store,
    nowMs: () => this.timeMs,
  });

  change(command: Command): CommandResult {
    this.index += 1;
    const data = encodeCommand({ idempotency: null, command });
    return this.store.apply({ index: this.index, timeMs: this.timeMs, data });
  }
}

/** A node where a request waits for a lock that another one holds. */
function waitingNode(): { readonly node: LateNode; readonly outcomes: readonly WaitingOutcome[] } {
  const node = new LateNode();
  node.change({ kind: 'level', level: levelMax, revisionBump: 0 });
  node.change({ ...request, lease: 1, ttlMs: 60_000 });
  node.change(request);
  const outcomes: WaitingOutcome[] = [];
  node.requests.add({ command: request, sinceMs: 0, isGone: () => false, onEnd: (outcome) => outcomes.push(outcome) });
  return { node, outcomes };
}

const release: Command = { kind: 'lock', step: 'release', name: 'job', fence: 1 };

test('a request that learns late of its lock has the whole time of the lease from then on', () => {
  const { node, outcomes } = waitingNode();
  node.change(release);
  node.isConnected = false;
  node.timeMs = 4000;
  node.requests.checkAll();
  expect(outcomes).toEqual([]);
  node.isConnected = true;
  node.timeMs = 4500;
  node.requests.checkAll();
  expect(outcomes).toEqual([{ lease: 2, fence: 2, ttlMs: 5000, sinceMs: 4500 }]);
  node.timeMs = 9499;
  expect(node.store.read().locks.holder('job')?.lease).toBe(2);
});

test('a request that had no lock a moment ago need not ask again', () => {
  const { node, outcomes } = waitingNode();
  node.timeMs = 1000;
  node.requests.renew();
  node.timeMs = 1400;
  node.change(release);
  node.isConnected = false;
  node.requests.checkAll();
  expect(outcomes).toEqual([{ lease: 2, fence: 2, ttlMs: 5000, sinceMs: 1000 }]);
});

describe('with several attempts', () => {
  const late = { ...request, asker: 1 };
  const lateLeave: Command = { kind: 'lock', step: 'leave', name: 'job', lease: 2, asker: 1 };

  test('a late attempt cannot withdraw a grant that was delivered', () => {
    const { node, outcomes } = waitingNode();
    node.change(late);
    node.change(release);
    node.requests.checkAll();
    node.change(lateLeave);
    expect(outcomes).toMatchObject([{ fence: 2 }]);
    expect(node.store.read().locks.holder('job')?.fence).toBe(2);
  });

  test('a waiter keeps its turn when a late attempt leaves', () => {
    const { node } = waitingNode();
    node.change({ ...request, lease: 3 });
    node.change(late);
    node.change(lateLeave);
    node.requests.checkAll();
    node.change(release);
    expect(node.store.read().locks.holder('job')?.lease).toBe(2);
  });

  test('an attempt whose client disconnects while it confirms a grant leaves the grant to the other attempt', () => {
    const { node, outcomes } = waitingNode();
    node.change(late);
    node.change(request);
    node.change(release);
    node.requests.checkAll();
    const { index } = node;
    node.requests.add({ command: late, sinceMs: 0, isGone: () => node.index > index, onEnd: () => undefined });
    expect(outcomes).toMatchObject([{ fence: 2 }]);
    expect([node.requests.size, node.store.read().locks.holder('job')?.fence]).toEqual([0, 2]);
  });
});

test('a change costs only the waiters whose place it concerns', () => {
  const { node, outcomes } = waitingNode();
  for (let lease = 3; lease < 200; lease += 1) {
    const command = { ...request, lease };
    node.change(command);
    node.requests.add({ command, sinceMs: 0, isGone: () => false, onEnd: () => undefined });
  }
  node.requests.checkAll();
  node.requests.renew();
  const lookUp = jest.spyOn(node.store.peek().locks, 'waiter');
  node.change({ kind: 'put', entries: [{ key: 'other', value: request.value }], condition: null });
  node.requests.checkAll();
  expect(lookUp).not.toHaveBeenCalled();
  node.change(release);
  node.requests.checkAll();
  expect([lookUp.mock.calls.length, outcomes.length]).toEqual([1, 1]);
});

test('a waiter notices a grant that arrives in a snapshot', () => {
  const [{ node, outcomes }, { node: leader }] = [waitingNode(), waitingNode()];
  node.requests.checkAll();
  leader.change(release);
  const reader = node.store.startRestore();
  for (const piece of leader.store.snapshot()) {
    reader.add(piece);
  }
  reader.finish();
  node.requests.checkAll();
  expect(outcomes).toMatchObject([{ fence: 2 }]);
});

test('a waiter delivers its grant only when the store is no longer busy', () => {
  const { node, outcomes } = waitingNode();
  node.change(release);
  jest.spyOn(node.store, 'isBusy', 'get').mockReturnValueOnce(true);
  node.requests.checkAll();
  expect(outcomes).toEqual([]);
  node.requests.checkAll();
  expect(outcomes).toMatchObject([{ fence: 2 }]);
});
