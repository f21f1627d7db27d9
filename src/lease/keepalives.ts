import { setTimeout as pause } from 'node:timers/promises';
import { proposeOwn } from '../auth/own-commands.js';
import type { RaftService, RequestOptions } from '../consensus/raft.service.js';
import type { ApiRequest } from '../http/index.js';
import type { LeaseId } from '../state-machine/index.js';

/**
 * Shortest time between the entries of a node, in milliseconds. A keepalive after a pause does not wait. An entry costs all nodes
 * as much as many keepalives do.
 */
const intervalMs = 50;

/** Most keepalives in one entry. */
const idsMax = 1000;

interface Gathered {
  readonly ids: LeaseId[];
  readonly ttlsMs: Promise<readonly (number | null)[]>;
}

/** Renews the leases of one client, many by one entry of the log. */
export class Keepalives {
  private open: Gathered | null = null;
  /** When the next entry may be made, by `performance.now()`. */
  private nextMs = 0;

  constructor(
    private readonly raft: Pick<RaftService, 'proposeOwn'>,
    private readonly client: ApiRequest['client'],
  ) {}

  /** @returns The whole time of the lease, null if it has ended, or the client may not renew it. @throws ConsensusError. */
  async renew(id: LeaseId, options: RequestOptions): Promise<number | null> {
    if (this.open === null || this.open.ids.length >= idsMax) {
      const ids: LeaseId[] = [];
      this.open = { ids, ttlsMs: this.propose(ids, options) };
    }
    const { ids, ttlsMs } = this.open;
    const place = ids.push(id) - 1;
    return (await ttlsMs)[place] ?? null;
  }

  private async propose(ids: readonly LeaseId[], { timeoutMs }: RequestOptions): Promise<readonly (number | null)[]> {
    await pause(Math.max(0, this.nextMs - performance.now()));
    this.nextMs = performance.now() + intervalMs;
    if (this.open?.ids === ids) {
      this.open = null;
    }
    const own = { client: this.client, command: { kind: 'lease', step: 'keepAlive', ids } } as const;
    return proposeOwn(
      this.raft,
      own,
      { timeoutMs },
      { keptAlive: ({ ttlsMs }) => ttlsMs, unauthenticated: () => [], forbidden: () => [] },
    );
  }
}
