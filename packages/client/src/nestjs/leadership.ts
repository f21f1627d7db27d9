import { hostname } from 'node:os';
import type { RaftdbClient } from '../client.js';
import type { RaftdbError } from '../errors.js';
import type { HeldLock } from '../locking/lock.js';
import { untilAborted } from '../pause.js';
import { Running } from '../running.js';
import { CallQueue } from './call-queue.js';
import { runHolding } from './held-lock.js';
import { completeLock } from './mock-client.js';

/** Takes part in one election for as long as the application runs. */
export class Leadership {
  private held: HeldLock | null = null;
  private readonly running = new Running();
  private readonly nested = new CallQueue();
  private readonly decision = new AbortController();
  /** Resolves when the first attempt has won, lost or failed. */
  readonly decided = untilAborted(this.decision.signal);
  readonly joinedMs = performance.now();

  constructor(
    private readonly client: RaftdbClient,
    private readonly name: string,
    private readonly ttl: string | undefined,
  ) {}

  get isDecided(): boolean {
    return this.decision.signal.aborted;
  }

  /** Stands for election until `signal` aborts. */
  async stand(signal: AbortSignal, onRefused: (reason: RaftdbError) => void): Promise<void> {
    const onWait = (reason: RaftdbError): void => {
      this.decision.abort();
      onRefused(reason);
    };
    try {
      await this.client.elect(this.name, { ttl: this.ttl, value: hostname(), signal, onWait }, (held) =>
        this.lead(completeLock(this.client, this.name, held)),
      );
    } finally {
      this.decision.abort();
    }
  }

  /** Runs `work` if this application leads. @returns Its result; undefined if another one leads. */
  async run(work: () => unknown): Promise<unknown> {
    const { held, client, nested } = this;
    if (held === null || held.signal.aborted) {
      return undefined;
    }
    return this.running.add(runHolding({ held, client, nested, isExclusive: false }, work));
  }

  /** Leads until the lock is lost or the application ends. Nobody else leads before the work has ended. */
  private async lead(held: HeldLock): Promise<void> {
    this.held = held;
    this.decision.abort();
    await untilAborted(held.signal);
    this.held = null;
    await this.running.ended();
    await this.nested.drained();
  }
}
