import type { PeerMessage } from '../ports/member-messages.js';
import type { StateMachine } from '../ports/state-machine.port.js';
import type { LogIndex, RaftCore, ReadConfirmation } from '../../raft/index.js';
import { Applier } from '../contract/applier.js';
import type { TermStart } from '../contract/applier.js';
import { LogWriter } from './log-writer.js';
import type { LoopEffects } from '../contract/loop-effects.js';
import { PendingProposals } from '../callers/pending-proposals.js';
import { PendingReads } from '../callers/pending-reads.js';
import type { RaftInput } from '../contract/raft-input.js';
import { LeadershipTransfers } from '../members/leadership-transfer.js';
import { MemberMessenger } from '../members/member-messenger.js';
import { PendingProgress } from '../members/pending-progress.js';
import { ScrubTurns } from '../members/scrub-turns.js';
import { ReadyHandler } from './ready-handler.js';
import type { SnapshotLimits } from '../snapshots/snapshotter.js';
import { Snapshotter } from '../snapshots/snapshotter.js';
import { StateComparison } from '../comparison/state-comparison.js';
import type { Ticker } from './ticker.js';

export interface LoopLimits {
  readonly proposalsPendingMax: number;
  readonly proposalsPendingBytesMax: number;
  readonly readsPendingMax: number;
  /** Bytes of entries in one write to the log. */
  readonly writeBatchBytesMax: number;
  /** Entries after which applying pauses for other work. */
  readonly applySliceMax: number;
  /** Ticks from one comparison of the members' states to the next; 0: never. */
  readonly checksumIntervalTicks: number;
  readonly snapshot: SnapshotLimits;
}

export interface LoopParts {
  readonly core: RaftCore;
  /** Already holds the state as of `core.state.lastApplied`. */
  readonly stateMachine: StateMachine;
  readonly effects: LoopEffects;
  readonly ticker: Ticker;
  /** Names this process in proposal ids. */
  readonly origin: string;
  readonly limits: LoopLimits;
}

/**
 * Drives the core: takes one input at a time, steps the core and carries out its Ready.
 *
 * Synchronous, without timers, promises or Nest: work that takes time starts through `LoopEffects` and ends with an input.
 * The loop reads the clock before each input, so that a process that was suspended does not act on an old time.
 */
export class RaftLoop {
  readonly proposals: PendingProposals;
  readonly reads: PendingReads;
  readonly progress: PendingProgress;
  readonly comparison: StateComparison;
  readonly scrubTurns: ScrubTurns;
  private readonly leadershipTransfers: LeadershipTransfers;
  private readonly writer: LogWriter;
  private readonly applier: Applier;
  private readonly snapshotter: Snapshotter;
  private readonly handler: ReadyHandler;
  private readonly inputs: RaftInput[] = [];
  private isRunning = false;
  /** The ticks that {@link sleep} has found idle and the core has not counted yet. */
  private idleTicks = 0;

  constructor(private readonly parts: LoopParts) {
    const { core, stateMachine, effects, limits } = parts;
    const { lastApplied, config } = core.state;
    this.proposals = new PendingProposals(parts.origin, {
      countMax: limits.proposalsPendingMax,
      bytesMax: limits.proposalsPendingBytesMax,
      isUrgent: (command) => stateMachine.isUrgent(command),
      retryMs: 2 * config.electionTimeoutTicks * config.tickMs,
    });
    this.reads = new PendingReads(limits.readsPendingMax, { index: lastApplied, revision: stateMachine.revision() });
    this.writer = new LogWriter((write) => {
      effects.writeLog(write);
    }, limits.writeBatchBytesMax);
    this.applier = new Applier(stateMachine, { proposals: this.proposals, reads: this.reads }, lastApplied);
    this.snapshotter = new Snapshotter(core, this.applier, { stateMachine, effects, limits: limits.snapshot });
    const messenger = new MemberMessenger(core, effects);
    this.progress = new PendingProgress(core, messenger);
    this.leadershipTransfers = new LeadershipTransfers(core, messenger);
    this.scrubTurns = new ScrubTurns(core, messenger);
    const { checksumIntervalTicks: intervalTicks } = limits;
    this.comparison = new StateComparison({ core, applier: this.applier, effects, messenger, intervalTicks });
    this.handler = new ReadyHandler(
      {
        core,
        writer: this.writer,
        applier: this.applier,
        proposals: this.proposals,
        reads: this.reads,
        effects,
      },
      (input) => this.inputs.push(input),
      limits.applySliceMax,
    );
  }

  /**
   * Takes an input and the inputs that follow from it before it returns; a call from within the loop queues the input.
   *
   * @throws InvariantViolation when the state can no longer be trusted: the process must stop.
   */
  submit(input: RaftInput): void {
    if (this.isRunning) {
      this.inputs.push(input);
      return;
    }
    this.isRunning = true;
    this.catchUp();
    this.idleTicks = 0;
    for (let next: RaftInput | undefined = input; next !== undefined; next = this.inputs.shift()) {
      this.take(next);
    }
    // Stays set after an error: a loop that threw takes no further input.
    this.isRunning = false;
  }

  /**
   * Lets the driver leave out the ticks in which nothing would happen. Any input ends the sleep.
   *
   * @returns Milliseconds until the next `tick` input is due; null if the next tick is needed.
   */
  sleep(): number | null {
    const { core, ticker } = this.parts;
    const isBusy = this.hasCallers || this.snapshotter.hasFailed;
    this.idleTicks = isBusy ? 0 : Math.min(core.idleTicks, this.comparison.idleTicks);
    return this.isAsleep ? ticker.msUntil(this.idleTicks + 1) : null;
  }

  get isAsleep(): boolean {
    return this.idleTicks > 0;
  }

  /** Advances the time of a sleeping core, at most to the end of the sleep. It has no other effect. */
  catchUp(): void {
    if (this.isAsleep) {
      const ticks = this.parts.ticker.takeElapsed(this.idleTicks);
      this.idleTicks -= ticks;
      this.parts.core.skip(ticks);
    }
  }

  /** Whether any caller on this node waits for an outcome. */
  get hasCallers(): boolean {
    return this.proposals.size > 0 || !this.reads.isEmpty || !this.progress.isEmpty;
  }

  /** See {@link Applier.termStart}. */
  get termStart(): TermStart {
    return this.applier.termStart;
  }

  /** See {@link Snapshotter.hasFailed}. */
  get hasSnapshotFailed(): boolean {
    return this.snapshotter.hasFailed;
  }

  /** See `PurgePoint.index`. */
  get purgeIndex(): LogIndex {
    return this.snapshotter.purgePoint.index;
  }

  /** See {@link Applier.digest}. */
  get digest(): Applier['digest'] {
    return this.applier.digest;
  }

  private take(input: RaftInput): void {
    const { core, ticker } = this.parts;
    const elapsed = ticker.takeElapsed();
    if (elapsed > 0) {
      core.tick(elapsed);
      this.settle();
    }
    // A tick without callers has nothing to add to that Ready.
    if (input.type !== 'tick' || elapsed === 0 || this.hasCallers) {
      this.step(input);
      this.settle();
    }
    this.snapshotter.maybeStart();
    this.comparison.proceed();
  }

  private step(input: RaftInput): void {
    const { core } = this.parts;
    switch (input.type) {
      case 'tick':
      case 'flush':
        this.flush();
        return;
      case 'message':
        this.stepMessage(input.message);
        return;
      case 'connectionRefused':
        core.connectionRefused(input.peerId);
        return;
      case 'transferLeadership':
        this.leadershipTransfers.start(input.target);
        return;
      case 'removeSilent':
        core.removeSilent(input);
        return;
      case 'watched':
        core.recordWatched(input.isWatched);
        return;
      case 'persisted':
        this.completeWrite();
        return;
      case 'applied':
        core.applied(input.index);
        if (this.handler.resume()) {
          // A snapshot begins only between slices, and under load the next slice follows at once.
          this.snapshotter.maybeStart();
        }
        return;
      default:
        this.stepStorage(input);
    }
  }

  /** The core takes the messages of Raft, and `members/` and `comparison/` the others. */
  private stepMessage(message: PeerMessage): void {
    switch (message.type) {
      case 'progressRequest':
      case 'progressResponse':
        this.progress.step(message);
        return;
      case 'compareState':
      case 'compareStateResponse':
      case 'stateDiverged':
        this.comparison.step(message);
        return;
      case 'leadershipTransferRequest':
        this.leadershipTransfers.step(message);
        return;
      case 'scrubRequest':
      case 'scrubResponse':
        this.scrubTurns.step(message);
        return;
      default:
        this.parts.core.step(message);
    }
  }

  private stepStorage(
    input: Extract<RaftInput, { type: 'storage' | 'purge' | 'scrub' | `chunk${string}` | `snapshot${string}` }>,
  ): void {
    const { core } = this.parts;
    switch (input.type) {
      case 'storage':
        this.snapshotter.recordDisk(input.isFull);
        return;
      case 'purge':
        this.snapshotter.purgePoint.request(this.parts.stateMachine.erasedIndex);
        return;
      case 'scrub':
        this.scrubTurns.take(input.step);
        return;
      case 'chunkRead':
        core.chunkRead(input);
        return;
      case 'chunkStored':
        core.chunkStored(input);
        return;
      case 'snapshotReceived':
        this.applier.install(input.metadata, input.restore);
        this.parts.effects.recordApplied();
        core.snapshotInstalled(input.metadata);
        this.snapshotter.recordInstalled();
        return;
      case 'snapshotRejected':
        core.snapshotRejected();
        return;
      case 'snapshotTaken':
        core.snapshotTaken(input.metadata);
        this.snapshotter.recordTaken();
        return;
      case 'snapshotFailed':
        this.snapshotter.recordFailed();
    }
  }

  /** Handles the Ready of the core; a write that needed no disk is reported to the core at once. */
  private settle(): void {
    const { core } = this.parts;
    for (let persisted = this.handler.handle(core.ready()); persisted !== null;) {
      core.persisted(persisted);
      persisted = this.handler.handle(core.ready());
    }
  }

  private completeWrite(): void {
    const completed = this.writer.complete();
    this.handler.send(completed.messages);
    this.parts.core.persisted(completed.sequence);
  }

  /** Gives the proposals and reads of waiting callers to the core once there is a leader. */
  private flush(): void {
    const { core } = this.parts;
    if (core.state.leaderId === null) {
      return;
    }
    const { proposals, changes } = this.proposals.takeBatch();
    if (proposals.length > 0) {
      core.propose(proposals);
    }
    for (const { id, change } of changes) {
      core.changeMembership(id, change);
    }
    if (this.reads.size > 0) {
      this.flushReads('quorum');
      this.flushReads('contact');
    }
    this.progress.ask();
  }

  private flushReads(confirmation: ReadConfirmation): void {
    const group = this.reads.takeGroup(confirmation);
    if (group !== null) {
      this.parts.core.readIndex([group], confirmation);
    }
  }
}
