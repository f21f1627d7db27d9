import { ReadTimeoutError } from '../../../consensus/callers/consensus.errors.js';
import type { RaftService } from '../../../consensus/raft.service.js';

export interface CatchUpLimits {
  /** A node has caught up once it can serve a read within this time. A probe waits that long at most. */
  readonly caughtUpMs: number;
  /** It has fallen behind once a read waits this long for entries to be applied. */
  readonly behindMs: number;
}

/**
 * Finds out by reads of its own whether this node serves requests in time. The number of entries that it lags says little, since one
 * entry can take a second. The two limits are far apart, so that a busy cluster does not lose all its nodes to a load balancer.
 */
export class CatchUp {
  private hasCaughtUp = false;
  /** Shared by the probes that arrive meanwhile. */
  private catchingUp: Promise<void> | null = null;
  private isVerifying = false;

  constructor(
    private readonly raft: Pick<RaftService, 'readOwn'>,
    private readonly limits: CatchUpLimits,
  ) {}

  /**
   * Waits only while the node is behind. Otherwise the read that it starts decides a later call.
   *
   * @param mayRead - False without a leader: the last result stands.
   */
  async check({ mayRead }: { readonly mayRead: boolean }): Promise<boolean> {
    if (!mayRead) {
      return this.hasCaughtUp;
    }
    if (!this.hasCaughtUp) {
      await (this.catchingUp ??= this.awaitCatchUp());
    } else if (!this.isVerifying) {
      void this.verify();
    }
    return this.hasCaughtUp;
  }

  /** The node has to catch up again, for example because it loads a snapshot. */
  reset(): void {
    this.hasCaughtUp = false;
  }

  private async awaitCatchUp(): Promise<void> {
    const error = await this.read(this.limits.caughtUpMs);
    this.hasCaughtUp = error === null;
    this.catchingUp = null;
  }

  private async verify(): Promise<void> {
    this.isVerifying = true;
    // Other errors, such as a missing leader or too many reads, say nothing about the lag.
    if ((await this.read(this.limits.behindMs)) instanceof ReadTimeoutError) {
      this.reset();
    }
    this.isVerifying = false;
  }

  /** @returns The error, or null. */
  private read(timeoutMs: number): Promise<unknown> {
    return this.raft.readOwn({ timeoutMs }).then(
      () => null,
      (error: unknown) => error,
    );
  }
}
