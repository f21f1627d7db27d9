import { beforeEach, describe, expect, it } from '@jest/globals';
import { SimStateMachine } from '../../../test/tools/simulation/sim-state-machine.js';
import { leadingNode } from '../../../test/support/consensus/leading-node.js';
import { durableState, electionTicks, members } from '../../../test/support/raft/raft-builders.js';
import type { TestNode } from '../../../test/support/raft/raft-node.js';
import type { DurableState } from '../../raft/index.js';
import { encodeCommand, idempotencyLimits } from '../../state-machine/index.js';
import { Applier } from '../contract/applier.js';
import type { LoopEffects, SnapshotPlan } from '../contract/loop-effects.js';
import { PendingProposals } from '../callers/pending-proposals.js';
import { PendingReads } from '../callers/pending-reads.js';
import { Snapshotter } from './snapshotter.js';
import type { SnapshotLimits } from './snapshotter.js';

let node: TestNode;
let applier: Applier;
let snapshotter: Snapshotter;
let stateMachine: SimStateMachine;
/** Index of each snapshot that was begun. */
let begun: number[];
/** Up to where the stored log was freed, each time. */
let compacted: number[];

beforeEach(() => {
  setUp(durableState({ configuration: members('a') }));
});

function setUp(durable: DurableState, changes: Partial<SnapshotLimits> = {}): void {
  const config = { mayUseReserve: () => true };
  node = leadingNode({ config, durable });
  begun = [];
  compacted = [];
  stateMachine = new SimStateMachine(idempotencyLimits, 1000);
  const waiting = {
    proposals: new PendingProposals('a', { countMax: 10, bytesMax: 1000, isUrgent: () => false, retryMs: 0 }),
    reads: new PendingReads(10, { index: 0, revision: 0 }),
  };
  applier = new Applier(stateMachine, waiting, 0);
  const effects = {
    takeSnapshot: ({ position }: SnapshotPlan) => begun.push(position.lastIncludedIndex),
    compactLog: (index: number) => compacted.push(index),
  } as unknown as LoopEffects;
  const limits = { entries: 10, bytes: 1000, statePart: 1 / 8, historyPart: 1, keepEntries: 4, logBytesMax: 100_000 };
  snapshotter = new Snapshotter(node.core, applier, { stateMachine, effects, limits: { ...limits, ...changes } });
}

/** Applies entries up to `index`, which are no commands of the store. */
function applyUpTo(index: number, text = ''): void {
  const { log } = node.state;
  node.propose(...Array.from({ length: index - log.lastIndex }, () => `\0${text}`));
  applier.apply(log.slice(applier.lastApplied + 1, { last: index, bytesMax: 1_000_000 }));
}

/** The snapshot under way is durable. */
function finish(): void {
  node.takeSnapshot();
  snapshotter.recordTaken();
}

/** Lets election timeouts pass. @returns The snapshots that were begun meanwhile. */
function pass(timeouts: number): number[] {
  node.tick(timeouts * electionTicks);
  snapshotter.maybeStart();
  return begun.splice(0);
}

describe('a snapshot', () => {
  it('is due once after a large state has lost half its size, and the log keeps nothing before it', () => {
    const begunAt = (index: number, mib: number): number[] => {
      stateMachine.size = () => ({ records: 1, bytes: mib * 2 ** 20, historyBytes: 0 });
      applyUpTo(index);
      return pass(0);
    };
    expect([begunAt(4, 100), begunAt(5, 51), begunAt(6, 50)]).toEqual([[], [], [6]]);
    finish();
    expect(compacted).toEqual([6]);
    expect(begunAt(7, 50)).toEqual([]);
  });

  it('waits until unused memory is freed', () => {
    applyUpTo(10);
    stateMachine.reclaim = () => true;
    expect(pass(0)).toEqual([]);
    stateMachine.reclaim = () => false;
    expect(pass(0)).toEqual([10]);
  });

  it('is due by entries, one at a time, and the log keeps some entries before it', () => {
    applyUpTo(9);
    expect(pass(0)).toEqual([]);
    applyUpTo(10);
    expect([pass(0), pass(0)]).toEqual([[10], []]);
    finish();
    expect(compacted).toEqual([6]);
  });

  it('is due by bytes', () => {
    applyUpTo(3, 'y'.repeat(400));
    expect(pass(0)).toEqual([]);
    applyUpTo(4, 'y'.repeat(400));
    expect(pass(0)).toEqual([4]);
  });
});

describe('a snapshot of a large state', () => {
  it('is due by entries that are an eighth of its records', () => {
    stateMachine.size = () => ({ records: 160, bytes: 0, historyBytes: 0 });
    applyUpTo(19);
    expect(pass(0)).toEqual([]);
    applyUpTo(20);
    expect(pass(0)).toEqual([20]);
  });

  it('is due when its entries are also as long as the history', () => {
    stateMachine.size = () => ({ records: 0, bytes: 0, historyBytes: 5000 });
    applyUpTo(20, 'y'.repeat(200));
    expect(pass(0)).toEqual([]);
    applyUpTo(30, 'y'.repeat(200));
    expect(pass(0)).toEqual([30]);
  });

  it('is due by bytes that are an eighth of its own', () => {
    stateMachine.size = () => ({ records: 0, bytes: 16_000, historyBytes: 0 });
    applyUpTo(5, 'y'.repeat(400));
    expect(pass(0)).toEqual([]);
    applyUpTo(6, 'y'.repeat(400));
    expect(pass(0)).toEqual([6]);
  });
});

describe('a snapshot that found no space', () => {
  it('is tried again after a pause that doubles', () => {
    applyUpTo(4, 'y'.repeat(400));
    expect(pass(0)).toEqual([4]);
    for (const timeouts of [10, 20, 40, 80, 160, 160]) {
      snapshotter.recordFailed();
      expect([pass(timeouts - 1), pass(1)]).toEqual([[], [4]]);
    }
    expect(compacted).toEqual([]);
  });

  it('that failed is no reason to keep what an earlier one made useless', () => {
    applyUpTo(10);
    pass(0);
    finish();
    applyUpTo(20);
    expect(pass(0)).toEqual([20]);
    snapshotter.recordFailed();
    compacted.splice(0);
    applyUpTo(30, 'z'.repeat(6000));
    expect(pass(0)).toEqual([]);
    expect(compacted).toEqual([10]);
  });

  it('is tried again at once when keys were deleted', () => {
    stateMachine.size = () => ({ records: 1, bytes: 800, historyBytes: 0 });
    applyUpTo(10);
    pass(0);
    snapshotter.recordFailed();
    expect(pass(1)).toEqual([]);
    stateMachine.size = () => ({ records: 1, bytes: 600, historyBytes: 0 });
    expect(pass(0)).toEqual([10]);
  });

  it('makes the storage count as full once half of the log is used, until one succeeds', () => {
    applyUpTo(10);
    pass(0);
    snapshotter.recordFailed();
    pass(0);
    expect(node.state.isStorageFull).toBe(false);
    applyUpTo(20, 'z'.repeat(6000));
    expect([pass(10), node.state.isStorageFull]).toEqual([[20], true]);
    for (const timeouts of [20, 30, 30]) {
      snapshotter.recordFailed();
      expect([pass(timeouts - 1), pass(1)]).toEqual([[], [20]]);
    }
    finish();
    pass(0);
    expect(node.state.isStorageFull).toBe(false);
  });

  it('is tried again once there is room', () => {
    applyUpTo(10);
    pass(0);
    snapshotter.recordFailed();
    snapshotter.recordDisk(false);
    expect(pass(0)).toEqual([10]);
  });
});

describe('while the storage is full', () => {
  it('a snapshot is due from time to time where anything was applied, and the log keeps nothing before it', () => {
    applyUpTo(10);
    pass(0);
    finish();
    snapshotter.recordDisk(true);
    expect(pass(60)).toEqual([]);
    applyUpTo(11);
    expect(pass(0)).toEqual([11]);
    finish();
    expect(compacted).toEqual([6, 11]);
    applyUpTo(12);
    expect([pass(29), pass(1)]).toEqual([[], [12]]);
  });
});

it('takes one when the level rises, so that an older program meets it before the log', () => {
  applyUpTo(3);
  expect(pass(1)).toEqual([]);
  const data = encodeCommand({ idempotency: null, command: { kind: 'level', level: 1, revisionBump: 0 } });
  stateMachine.store.apply({ index: 3, timeMs: 0, data });
  expect(pass(1)).toEqual([3]);
  finish();
  applyUpTo(4);
  expect(pass(1)).toEqual([]);
});
