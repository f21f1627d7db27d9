import { Injectable } from '@nestjs/common';
import { Metrics } from '../../platform/metrics/metrics.js';
import type { LimitList, LimitStatus, PrefixLimit } from '../../shared/protocol/usage.js';
import { KeyValueStore, limitsMax } from '../../state-machine/index.js';
import type { Idempotency } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { Gateway } from '../gateway/gateway.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { refuseWith } from '../gateway/refusals.js';

/** Sets, lists and removes the limits of prefixes. Every method can throw `Problem` or `ConsensusError`. */
@Injectable()
export class LimitService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    metrics: Metrics,
  ) {
    metrics.onScrape(() => {
      this.report(metrics);
    });
  }

  async set(context: RequestContext, limit: PrefixLimit, idempotency: Idempotency | null): Promise<LimitStatus> {
    const command = { kind: 'limit', step: 'set', limit } as const;
    await this.gateway.propose(
      context,
      { command, idempotency },
      { written: () => undefined, limitTableFull: refuseWith(tableFull) },
    );
    await this.barrier.settle();
    return this.statusOf(limit);
  }

  /** @returns How many limits were removed: 0 or 1. */
  remove(context: RequestContext, prefix: string, idempotency: Idempotency | null): Promise<number> {
    const command = { kind: 'limit', step: 'remove', prefix } as const;
    return this.gateway.propose(context, { command, idempotency }, { deleted: ({ deleted }) => deleted });
  }

  /** The limits whose prefix the caller may read. */
  list(context: RequestContext, freshness: Freshness): Promise<LimitList> {
    return this.barrier.scan(context, freshness, () => {
      this.access.require(context, []);
      const { limits, auth } = this.store.peek();
      const mayRead = ({ prefix }: PrefixLimit): boolean =>
        !auth.tokens.required || this.access.refusal(context, [{ access: 'read', prefix }]) === null;
      return { limits: limits.all.filter(mayRead).map((limit) => this.statusOf(limit)) };
    });
  }

  /** The usage lags while the store is busy. */
  private statusOf(limit: PrefixLimit): LimitStatus {
    const { keys, bytes } = this.store.peek().keyspace.runningTotal(limit.prefix);
    const exceeded = bytes > (limit.maxBytes ?? Infinity) || keys > (limit.maxKeys ?? Infinity);
    return { ...limit, keys, bytes, exceeded };
  }

  private report({ prefixUsed, prefixLimit }: Metrics): void {
    const { limits } = this.store.peek();
    prefixUsed.reset();
    prefixLimit.reset();
    for (const { prefix, bytes, keys, maxBytes, maxKeys } of limits.all.map((limit) => this.statusOf(limit))) {
      prefixUsed.set({ prefix, resource: 'bytes' }, bytes);
      prefixUsed.set({ prefix, resource: 'keys' }, keys);
      if (maxBytes !== null) {
        prefixLimit.set({ prefix, resource: 'bytes' }, maxBytes);
      }
      if (maxKeys !== null) {
        prefixLimit.set({ prefix, resource: 'keys' }, maxKeys);
      }
    }
  }
}

function tableFull(): Problem {
  return new Problem(
    'CONFLICT',
    `At most ${limitsMax} prefixes can have a limit. Nothing was changed: remove some, or limit a prefix that covers several.`,
  );
}
