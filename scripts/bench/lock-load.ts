import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import type { RaftdbClient } from '../../packages/client/src/index.js';
import { eventually } from '../../test/support/eventually.js';

/** Outlasts an election, and is renewed many times during an upgrade. */
const TTL = '15s';
const WORK_MS = 20;
const PATIENCE_MS = 60_000;

interface Holder {
  readonly name: string;
  readonly client: RaftdbClient;
  turns: number;
}

/**
 * Lock holders and waiters, one for each client version and node. All take turns at one lock. Each also holds a lock of its own
 * until the end, for which its neighbour waits just as long. No lock may be lost, so any overlap or rejection is a failure.
 */
export class LockLoad {
  private readonly holders: readonly Holder[];
  private readonly working = new Map<string, string>();
  private readonly fences = new Map<string, number>();
  private readonly failures: string[] = [];
  private readonly stopping = new AbortController();
  private pending = 0;

  /** @param versions - Client classes by name. */
  constructor(urls: readonly string[], versions: Readonly<Record<string, typeof RaftdbClient>>) {
    this.holders = urls.flatMap((_, first) =>
      Object.entries(versions).map(([version, Client]) => ({
        name: `${version}-${first + 1}`,
        client: new Client([...urls.slice(first), ...urls.slice(0, first)]),
        turns: 0,
      })),
    );
    const stopped = once(this.stopping.signal, 'abort');
    for (const [index, holder] of this.holders.entries()) {
      const [lock, waiter] = [`locks/${holder.name}`, this.holders.at(index - 1) ?? holder];
      void this.takeTurns(holder);
      void this.hold(holder, lock, () => {
        void this.hold(waiter, lock, () => pause(WORK_MS));
        return stopped;
      });
    }
  }

  /** Resolves when every holder has had another turn. @throws Error after any failure. */
  async progress(): Promise<void> {
    const before = this.holders.map(({ turns }) => turns);
    await this.until(() => this.holders.every(({ turns }, index) => turns !== before[index]), 'a waiter gets no turn');
  }

  /** Releases the locks and lets each waiter have its own. @returns A summary. @throws Error after any failure. */
  async finish(): Promise<string> {
    this.stopping.abort();
    await this.until(() => this.pending === 0, 'a waiter does not get a lock that was released');
    await Promise.all(this.holders.map(({ client }) => client.close()));
    const turns = this.holders.map((holder) => `${holder.name} ${holder.turns}`).join(', ');
    return `${this.holders.length} locks held throughout and passed to their waiters; turns by client: ${turns}; no overlap, none lost`;
  }

  private async takeTurns(holder: Holder): Promise<void> {
    while (!this.stopping.signal.aborted && this.failures.length === 0) {
      await this.hold(holder, 'locks/turns', () => pause(WORK_MS));
      holder.turns += 1;
    }
  }

  private async hold({ name, client }: Holder, lock: string, work: () => Promise<unknown>): Promise<void> {
    this.pending += 1;
    try {
      await client.lock(lock, { ttl: TTL, value: name }, async (held) => {
        this.enter(lock, { name, fence: held.fence });
        await work();
        // The store refuses this if it has taken the lock away without the holder noticing.
        await held.put(`last-holder/${lock}`, name).finally(() => this.working.delete(lock));
      });
    } catch (error) {
      this.failures.push(`${name} at ${lock}: ${String(error)}`);
    }
    this.pending -= 1;
  }

  private enter(lock: string, { name, fence }: { readonly name: string; readonly fence: number }): void {
    const [other, lastFence = 0] = [this.working.get(lock), this.fences.get(lock)];
    if (other !== undefined || fence <= lastFence) {
      throw new Error(`it got fence ${fence} after ${lastFence}, while ${other ?? 'nobody'} was at work`);
    }
    this.working.set(lock, name);
    this.fences.set(lock, fence);
  }

  private async until(isDone: () => boolean, failure: string): Promise<void> {
    const isOver = (): boolean => this.failures.length > 0 || isDone();
    await eventually(isOver, { timeoutMs: PATIENCE_MS, failure: () => failure });
    if (this.failures.length > 0) {
      throw new Error(`locks have failed:\n${this.failures.join('\n')}`);
    }
  }
}
