import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { environmentWithoutSettings } from '../../../support/cluster/launched-node.js';
import type { Observation } from '../workload/observation.js';
import type { Recorder } from '../workload/recorder.js';
import type { Renewals } from './renewals.js';
import { sharedClockOffsetMs, shifted } from './worker-messages.js';
import type { Granted, WorkerMessage, WorkerPlan } from './worker-messages.js';

export interface WorkerParts {
  /** Path of the program of a worker. */
  readonly program: string;
  readonly logFile: string;
  readonly recorder: Recorder;
  readonly renewals: Renewals;
  /** Told of each lock that a worker got. */
  readonly granted: (granted: Granted) => void;
  /** What the next start is given besides its name. */
  readonly plan: () => Omit<WorkerPlan, 'name'>;
}

/** One worker: a real process with real signals, started anew after each end. */
export class WorkerProcess {
  private child: ChildProcess | null = null;
  private starts = 0;
  private isEndExpected = false;
  /** Writes that may take effect, whatever becomes of the worker. */
  private readonly open = new Map<number, { readonly observation: Observation; readonly end: () => void }>();
  private readonly offsetMs = sharedClockOffsetMs();

  /** @param name - Of its links. */
  constructor(
    readonly name: string,
    private readonly parts: WorkerParts,
  ) {}

  /** Whether it is the one that takes this turn. */
  isAt(turn: string): boolean {
    return this.child !== null && turn.startsWith(`${this.fullName}-`);
  }

  start(): void {
    if (this.child !== null) {
      return;
    }
    this.starts += 1;
    this.isEndExpected = false;
    const { program, logFile, plan } = this.parts;
    const log = openSync(logFile, 'a');
    const child = fork(program, [JSON.stringify({ ...plan(), name: this.fullName })], {
      execArgv: [],
      stdio: ['ignore', log, log, 'ipc'],
      env: { ...environmentWithoutSettings(), NODE_OPTIONS: '' },
    });
    closeSync(log);
    this.child = child;
    child.on('message', (message) => {
      this.hear(message as WorkerMessage);
    });
    // Comes after the last message, and after the end of a process that was killed.
    child.once('disconnect', () => {
      this.ended(child);
    });
  }

  async kill(): Promise<void> {
    const { child } = this;
    if (child !== null) {
      const gone = once(child, 'disconnect');
      this.killNow();
      await gone;
    }
  }

  /** Ends the process in the turn of the call. */
  killNow(): void {
    this.isEndExpected = true;
    this.child?.kill('SIGKILL');
  }

  pause(): void {
    this.child?.kill('SIGSTOP');
  }

  resume(): void {
    this.child?.kill('SIGCONT');
  }

  /** Lets the worker end its turn; resolves when it is gone, or the signal aborts. */
  async finish(signal: AbortSignal): Promise<void> {
    const { child } = this;
    if (child !== null) {
      this.isEndExpected = true;
      const gone = once(child, 'disconnect', { signal }).catch(() => undefined);
      // One that has just ended cannot hear it, and is gone as well.
      child.send('finish', () => undefined);
      await gone;
    }
  }

  private get fullName(): string {
    return `${this.name}.${this.starts}`;
  }

  private hear(message: WorkerMessage): void {
    const { recorder, renewals } = this.parts;
    switch (message.kind) {
      case 'begun': {
        const observation = shifted(message.observation, -this.offsetMs);
        this.open.set(message.id, { observation, end: recorder.begin(observation) });
        return;
      }
      case 'observed':
        this.open.get(message.id ?? 0)?.end();
        this.open.delete(message.id ?? 0);
        recorder.add(shifted(message.observation, -this.offsetMs));
        return;
      case 'found':
        recorder.find(message.finding);
        return;
      case 'note':
        recorder.note(message.name);
        return;
      case 'granted': {
        const [sentMs, answeredMs] = [message.sentMs - this.offsetMs, message.answeredMs - this.offsetMs];
        this.parts.granted({ ...message, sentMs, answeredMs });
        return;
      }
      case 'renewal':
        renewals.note(message.turn, message.state, message.atMs - this.offsetMs);
    }
  }

  private ended(child: ChildProcess): void {
    if (this.child !== child) {
      return;
    }
    this.child = null;
    for (const { observation, end } of this.open.values()) {
      end();
      this.parts.recorder.add(observation);
    }
    this.open.clear();
    this.parts.renewals.ended(this.fullName, performance.now());
    if (!this.isEndExpected) {
      this.parts.recorder.find({ check: 'processes', text: `worker ${this.fullName} ended by itself` });
    }
  }
}
