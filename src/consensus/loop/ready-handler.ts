import type { RaftCore, Ready } from '../../raft/index.js';
import type { Applier } from '../contract/applier.js';
import type { LogWriter } from './log-writer.js';
import type { LoopEffects } from '../contract/loop-effects.js';
import type { PendingProposals } from '../callers/pending-proposals.js';
import type { PendingReads } from '../callers/pending-reads.js';
import type { RaftInput } from '../contract/raft-input.js';

/** Carries out a Ready, in its order. */
export class ReadyHandler {
  /** Whether applying has used up its time and waits for the `applied` input. */
  private isPaused = false;

  /**
   * @param submit - Takes inputs that follow at once; the loop takes them after this Ready.
   * @param applySliceMax - Entries after which applying pauses for other work.
   */
  constructor(
    private readonly parts: {
      readonly core: Pick<RaftCore, 'endSliceAt'>;
      readonly writer: LogWriter;
      readonly applier: Applier;
      readonly proposals: PendingProposals;
      readonly reads: PendingReads;
      readonly effects: LoopEffects;
    },
    private readonly submit: (input: RaftInput) => void,
    private readonly applySliceMax: number,
  ) {}

  /** @returns The number of a write that needed no disk and is complete, null where there is none. */
  handle(ready: Ready): number | null {
    const persisted = this.write(ready);
    this.send(ready.messages);
    this.apply(ready);
    for (const outcome of ready.proposals) {
      this.parts.proposals.recordOutcome(outcome);
    }
    for (const outcome of ready.reads) {
      this.parts.reads.recordOutcome(outcome);
    }
    for (const task of ready.snapshotTasks) {
      this.parts.effects.runSnapshotTask(task);
    }
    if (ready.change !== null) {
      this.parts.effects.recordStatus(ready.change);
    }
    return persisted;
  }

  /** Sends messages that may leave now. */
  send(messages: Ready['messages']): void {
    for (const message of messages) {
      this.parts.effects.send(message);
    }
  }

  private write(ready: Ready): number | null {
    if (ready.write === null) {
      return null;
    }
    const completed = this.parts.writer.add(ready.write);
    if (completed === null) {
      return null;
    }
    this.send(completed.messages);
    return completed.sequence;
  }

  /** Lets applying continue. @returns Whether it had used up its time. */
  resume(): boolean {
    const { isPaused } = this;
    this.isPaused = false;
    return isPaused;
  }

  private apply(ready: Ready): void {
    if (ready.committed.length === 0) {
      return;
    }
    const { core, applier, effects } = this.parts;
    const { lastApplied: before, isWithinEntry: isResumed } = applier;
    if (this.isPaused) {
      core.endSliceAt(before);
      return;
    }
    const isOutOfTime = effects.timeApply((mustPause) => {
      applier.apply(ready.committed, mustPause);
      return applier.lastApplied - before;
    });
    this.isPaused = isOutOfTime || isResumed || applier.isWithinEntry;
    const index = applier.lastApplied;
    core.endSliceAt(index);
    effects.recordApplied();
    if (this.isPaused || ready.committed.length >= this.applySliceMax) {
      effects.applyMoreSoon(index);
    } else {
      this.submit({ type: 'applied', index });
    }
  }
}
