import { expect, it } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import type { RaftInput } from '../../../src/consensus/contract/raft-input.js';
import type { PeerMessage } from '../../../src/consensus/ports/member-messages.js';
import { Configuration } from '../../../src/raft/index.js';
import { LoopNode } from '../../support/consensus/loop-cluster.js';
import { durableState, members } from '../../support/raft/raft-builders.js';

const runTicks = 2000;
const seeds = Array.from({ length: 24 }, (_, seed) => seed);

it.each(seeds)('nodes that sleep do the same at the same time as nodes that take every tick: seed %i', (seed) => {
  const [sleeping, ticking] = [new Run(seed, true), new Run(seed, false)];
  const ticks = Array.from({ length: runTicks }, () => [sleeping.advance(), ticking.advance()]);
  expect(ticks.find(([one, other]) => one !== other)).toBeUndefined();
  expect(sleeping.tickInputs).toBeLessThan(ticking.tickInputs * 0.7);
});

/** A cluster with occasional requests, partitions, lost messages, and slow or full disks. */
class Run {
  tickInputs = 0;
  private now = 0;
  private readonly random: Random;
  private readonly nodes: LoopNode[];
  private readonly dueMs = new Map<LoopNode, number>();
  private readonly cutUntil = new Map<string, number>();
  private readonly planned = new Map<number, [LoopNode, RaftInput][]>();
  private readonly events: unknown[] = [];

  constructor(
    seed: number,
    private readonly maySleep: boolean,
  ) {
    this.random = new Random(seed);
    const given = seed % 10 === 0 ? members('a') : members('a b c', 'd');
    const configuration = new Configuration(given.members.map((member) => ({ ...member, promote: seed % 4 === 1 })));
    this.nodes = configuration.members.map(({ id }) => this.start(id, configuration, seed % 3 === 0));
  }

  /** Runs one tick. @returns Everything that could be observed in it. */
  advance(): string {
    this.now += 1;
    for (const node of this.nodes) {
      node.clock.ms += node.core.state.config.tickMs;
      if (!this.maySleep || node.clock.ms >= (this.dueMs.get(node) ?? 0)) {
        this.tickInputs += 1;
        node.loop.proposals.expire(node.clock.ms);
        node.loop.reads.expire(node.clock.ms);
        node.loop.progress.expire(node.clock.ms);
        this.give(node, { type: 'tick' });
      }
    }
    this.planned.get(this.now)?.forEach(([node, input]) => {
      this.give(node, input);
    });
    for (const node of this.nodes) {
      if (this.random.chance(0.01)) {
        this.disturb(node);
      }
      if (this.random.chance(0.1)) {
        node.loop.catchUp();
        this.events.push([node.core.state.now, node.core.logTimeMs]);
      }
      this.events.push([node.core.state.role, node.core.state.leadershipTransfer]);
    }
    return JSON.stringify([this.now, ...this.events.splice(0)]);
  }

  /** @param isCompacted - The voters start from a snapshot that the learner needs and never gets. */
  private start(id: string, configuration: Configuration, isCompacted: boolean): LoopNode {
    const empty = durableState({ configuration });
    const snapshot = empty.snapshot && { ...empty.snapshot, lastIncludedIndex: 5, lastIncludedTerm: 1 };
    const node = new LoopNode(id, {
      configuration,
      durable: isCompacted && id !== 'd' ? { ...empty, snapshot } : empty,
      config: {
        electionTimeoutTicks: 30,
        heartbeatIntervalTicks: 7,
        commitPersistTicks: 4,
        bulkCostOf: ({ length }) => (length > 1 ? 100_000 : 0),
      },
      checksumIntervalTicks: 53,
      send: this.send,
    });
    Object.assign(node.effects, {
      runSnapshotTask: this.note,
      takeSnapshot: () => {
        this.note(`snapshot of ${id}`);
        this.plan(2, node, { type: 'snapshotFailed' });
      },
      writeLog: (write: unknown) => {
        this.note([id, write]);
        this.plan(this.random.chance(0.04) ? 70 : this.draw(3), node, { type: 'persisted' });
      },
    });
    return node;
  }

  private disturb(node: LoopNode): void {
    const { proposals, reads, progress } = node.loop;
    const caller = { resolve: this.note, reject: this.note };
    const deadlineMs = node.clock.ms + this.draw(20) * node.core.state.config.tickMs;
    switch (this.draw(10)) {
      case 1:
        this.cutUntil.set(node.id, this.now + this.draw(100));
        break;
      case 2:
        this.give(node, { type: 'transferLeadership', target: 'abc'.charAt(this.draw(3) - 1) });
        break;
      case 3:
        this.give(node, { type: 'storage', isFull: true });
        this.plan(this.draw(40), node, { type: 'storage', isFull: false });
        break;
      case 4:
        reads.add('quorum', caller, deadlineMs);
        break;
      case 5:
        reads.addRevision(Infinity, caller, deadlineMs);
        break;
      case 6:
        progress.add(this.note, deadlineMs);
        break;
      default:
        for (let count = this.draw(3); count > 0; count -= 1) {
          proposals.add({ kind: 'command', data: encodeText('x'.repeat(this.draw(2))) }, caller, deadlineMs);
        }
    }
    this.give(node, { type: 'flush' });
  }

  private give(node: LoopNode, input: RaftInput): void {
    node.take(input);
    if (node.failure !== null) {
      throw new Error(`${node.id} has failed`, { cause: node.failure });
    }
    if (this.maySleep) {
      this.dueMs.set(node, node.clock.ms + (node.loop.sleep() ?? 0));
    }
  }

  private readonly send = (message: PeerMessage): void => {
    this.note(message);
    const receiver = this.nodes.find(({ id }) => id === message.to);
    const isCut = [message.from, message.to].some((id) => this.now < (this.cutUntil.get(id) ?? 0));
    if (receiver !== undefined && !isCut && this.random.chance(0.95)) {
      this.plan(this.draw(2), receiver, { type: 'message', message });
    }
  };

  private readonly note = (event: unknown): void => {
    this.events.push(event);
  };

  private plan(ticks: number, node: LoopNode, input: RaftInput): void {
    this.planned.set(this.now + ticks, [...(this.planned.get(this.now + ticks) ?? []), [node, input]]);
  }

  private draw(max: number): number {
    return this.random.between({ from: 1, until: max + 1 });
  }
}
