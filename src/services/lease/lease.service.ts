import { Injectable } from '@nestjs/common';
import type {
  Deleted,
  Lease,
  LeaseDetails,
  LeasePage,
  LeaseStatus,
  ListedLease,
} from '../../shared/protocol/answers.js';
import { KeyValueStore, leaseText } from '../../state-machine/index.js';
import type { Idempotency, Lease as StoredLease, LeaseId } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext, Client } from '../context/request-context.js';
import { Gateway } from '../gateway/gateway.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { leaseNotFound } from '../gateway/refusals.js';
import { Keepalives } from './keepalives.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { randomLease } from './random-lease.js';

/** Most leases of one list. */
export const LEASES_PER_PAGE_MAX = 1000;

/** A page ends once counting the keys of its leases has taken this many lookups, as it does after a prefix was deleted. */
const LOOKUPS_PER_PAGE_MAX = 10_000;

/** A lease with at most this many keys is cheap to read. */
const FEW_KEYS = 100;

/** Grants, renews and ends leases. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class LeaseService {
  /** By the whole actor of their log entries: the subjects of a group share a token, but not their leases. */
  private readonly keepalives = new Map<string, Keepalives>();

  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
  ) {}

  grant(context: RequestContext, ttlMs: number, idempotency: Idempotency | null): Promise<Lease> {
    const command = { kind: 'lease', step: 'grant', id: randomLease(), ttlMs } as const;
    return this.gateway.propose(
      context,
      { command, idempotency },
      { leased: (granted) => ({ lease: leaseText(granted.lease), ttlMs: granted.ttlMs }) },
    );
  }

  async keepAlive(context: RequestContext, id: LeaseId): Promise<Lease> {
    const ttlMs = await this.gateway.onBehalfOf(context, {
      level: levelMin,
      attempt: (client) => this.keepalivesOf(client).renew(id, context.deadline),
      isRefused: (renewed) => renewed === null,
    });
    if (ttlMs === null) {
      this.access.require(context, this.store.read().auth.renewalPermissions(context.client ?? undefined, id));
      throw leaseNotFound();
    }
    return { lease: leaseText(id), ttlMs };
  }

  revoke(context: RequestContext, id: LeaseId, idempotency: Idempotency | null): Promise<Deleted> {
    const command = { kind: 'lease', step: 'revoke', id } as const;
    return this.gateway.propose(
      context,
      { command, idempotency },
      { deleted: ({ revision, deleted }) => ({ revision, deleted }) },
    );
  }

  async get(context: RequestContext, id: LeaseId, freshness: Freshness): Promise<LeaseDetails> {
    const read = (): LeaseDetails => {
      const { leases, keyspace } = this.store.read();
      const found = leases.find(id);
      const keys = found === undefined ? [] : [...keyspace.leasedKeys(id)];
      this.access.require(context, [{ lease: id }, ...keys.map((key) => ({ access: 'read', key }) as const)]);
      if (found === undefined) {
        throw leaseNotFound();
      }
      return { ...this.shown(found), keys };
    };
    await this.barrier.wait(context, freshness);
    // The client's health check reads a lease, and must not queue behind the lists of others.
    const hasFewKeys = this.store.read().keyspace.leaseKeyCount(id) <= FEW_KEYS;
    return hasFewKeys ? read() : this.barrier.scan(context, freshness, read);
  }

  /** @param after - The last lease of the previous page; null: the first page. */
  list(
    context: RequestContext,
    after: LeaseId | null,
    freshness: Freshness,
    limit = LEASES_PER_PAGE_MAX,
  ): Promise<LeasePage> {
    return this.barrier.scan(context, freshness, () => {
      this.access.require(context, [{ access: 'admin' }]);
      const { leases: table, keyspace } = this.store.read();
      const leases: ListedLease[] = [];
      let lookups = 0;
      for (const lease of table.list(after ?? 0)) {
        if (leases.length >= limit || lookups >= LOOKUPS_PER_PAGE_MAX) {
          return { leases, next: leases.at(-1)?.lease ?? null };
        }
        lookups += keyspace.leaseKeyLookups(lease.id);
        leases.push({
          ...this.shown(lease),
          keyCount: keyspace.leaseKeyCount(lease.id),
          token: lease.owner === '' ? null : lease.owner,
        });
      }
      return { leases, next: null };
    });
  }

  private keepalivesOf(client: Client | null): Keepalives {
    const actor = client === null ? '' : `${client.actorId} ${client.tokenName}`;
    let keepalives = this.keepalives.get(actor);
    if (keepalives === undefined) {
      this.forgetIdleActors();
      keepalives = new Keepalives(this.gateway, client);
      this.keepalives.set(actor, keepalives);
    }
    return keepalives;
  }

  private forgetIdleActors(): void {
    for (const [actor, keepalives] of this.keepalives) {
      if (keepalives.isIdle) {
        this.keepalives.delete(actor);
      }
    }
  }

  /** What is left is counted from the latest entry that this node has applied: a moment more than there is. */
  private shown({ id, ttlMs, endsMs }: StoredLease): LeaseStatus {
    return { lease: leaseText(id), ttlMs, remainingMs: endsMs - this.store.peek().timeMs };
  }
}
