import { setTimeout as pause } from 'node:timers/promises';
import { OutcomeUnknownError } from '../../consensus/callers/consensus.errors.js';
import { withinTime } from '../../consensus/callers/within-time.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import type { LeaseId } from '../../state-machine/index.js';
import type { Client } from '../context/request-context.js';
import type { Gateway } from '../gateway/gateway.js';

/**
 * Shortest time between the entries of a node, in milliseconds. A keepalive after a pause does not wait. An entry costs all nodes
 * as much as many keepalives do.
 */
const intervalMs = 50;

/** Most keepalives in one entry. */
const idsMax = 1000;

/** A keepalive waits this much longer than its timeout, so that those with the same timeout get the error of their entry. */
const slackMs = 2 * intervalMs;

interface Keepalive {
  readonly id: LeaseId;
  readonly options: RequestOptions;
}

interface Gathered {
  readonly keepalives: Keepalive[];
  readonly ttlsMs: Promise<readonly (number | null)[]>;
}

/** Renews the leases of one client, many by one entry of the log. */
export class Keepalives {
  private open: Gathered | null = null;
  /** When the next entry may be made, by `performance.now()`. */
  private nextMs = 0;

  constructor(
    private readonly gateway: Gateway,
    private readonly client: Client | null,
  ) {}

  /** Whether it equals a new one, so that forgetting it changes nothing. */
  isIdleAt(nowMs: number): boolean {
    return this.open === null && this.nextMs <= nowMs;
  }

  /** @returns The whole time of the lease, null if it has ended, or the client may not renew it. @throws ConsensusError. */
  async renew(id: LeaseId, options: RequestOptions): Promise<number | null> {
    if (this.open === null || this.open.keepalives.length >= idsMax) {
      const keepalives: Keepalive[] = [];
      this.open = { keepalives, ttlsMs: this.propose(keepalives) };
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
    await pause(Math.max(0, this.nextMs - performance.now()));
    this.nextMs = performance.now() + intervalMs;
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
