import { OutcomeUnknownError } from '../../consensus/callers/consensus.errors.js';
import { withinTime } from '../../consensus/callers/within-time.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import type { LeaseId } from '../../state-machine/index.js';
import type { Client } from '../context/request-context.js';
import type { Gateway } from '../gateway/gateway.js';

/** Longest wait for the previous entry, in milliseconds. One that is slow or lost must not cost other leases their time. */
const waitMsMax = 50;

/** Most keepalives in one entry. */
const idsMax = 1000;

/** A keepalive waits this much longer than its timeout, so that those with the same timeout get the error of their entry. */
const slackMs = 2 * waitMsMax;

interface Keepalive {
  readonly id: LeaseId;
  readonly options: RequestOptions;
}

interface Gathered {
  readonly keepalives: Keepalive[];
  readonly ttlsMs: Promise<readonly (number | null)[]>;
}

/**
 * Renews the leases of one client. The keepalives that arrive while an entry is on its way share the next one, because an entry costs
 * all nodes as much as many keepalives do.
 */
export class Keepalives {
  private open: Gathered | null = null;
  /** Resolves when the latest entry has its outcome. */
  private previous: Promise<unknown> = Promise.resolve();
  private pendingCount = 0;

  constructor(
    private readonly gateway: Gateway,
    private readonly client: Client | null,
  ) {}

  /** Whether it equals a new one, so that forgetting it changes nothing. */
  get isIdle(): boolean {
    return this.pendingCount === 0;
  }

  /** @returns The whole time of the lease, null if it has ended, or the client may not renew it. @throws ConsensusError. */
  async renew(id: LeaseId, options: RequestOptions): Promise<number | null> {
    if (this.open === null || this.open.keepalives.length >= idsMax) {
      const keepalives: Keepalive[] = [];
      this.open = { keepalives, ttlsMs: this.propose(keepalives) };
      this.pendingCount += 1;
      this.previous = Promise.allSettled([this.open.ttlsMs]).then(() => (this.pendingCount -= 1));
    }
    const place = this.open.keepalives.push({ id, options }) - 1;
    const ttlsMs = await withinTime(this.open.ttlsMs, options.timeoutMs + slackMs);
    if (ttlsMs === null) {
      throw new OutcomeUnknownError('the keepalive was not applied within its timeout; send it again');
    }
    return ttlsMs[place] ?? null;
  }

  /** The entry has the longest timeout of its keepalives. */
  private async propose(keepalives: readonly Keepalive[]): Promise<readonly (number | null)[]> {
    await withinTime(this.previous, waitMsMax);
    if (this.open?.keepalives === keepalives) {
      this.open = null;
    }
    const ids = keepalives.map(({ id }) => id);
    const timeoutMs = keepalives.reduce((longest, { options }) => Math.max(longest, options.timeoutMs), 0);
    const own = { client: this.client, command: { kind: 'lease', step: 'keepAlive', ids } } as const;
    return this.gateway.proposeOwn(
      own,
      { timeoutMs },
      { keptAlive: ({ ttlsMs }) => ttlsMs, unauthenticated: () => [], forbidden: () => [] },
    );
  }
}
