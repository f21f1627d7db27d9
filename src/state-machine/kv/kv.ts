import { sizesOf } from '../../shared/lib/packed-entries.js';
import type { Entries } from '../../shared/lib/packed-entries.js';
import type { Auth } from '../auth/auth.js';
import type { DeleteCommand, IncrementCommand, PutCommand, TransactionCommand } from '../commands/commands.js';
import { keysPerLeaseMax } from '../commands/lifetimes.js';
import type { LeaseId, PutLifetime } from '../commands/lifetimes.js';
import type { GrowthResultOf, Result, ResultOf } from '../commands/result-handlers.js';
import { leasedPutsOf } from '../commands/transactions.js';
import type { Transaction } from '../commands/transactions.js';
import { keyCost, writesExtra, writtenCost } from '../keyspace/index.js';
import type { Keyspace, Mutation, Prefetched } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { Locks } from '../locks/locks.js';
import type { PrefixLimits } from '../quota/prefix-limits.js';
import type { Quota } from '../quota/quota.js';
import type { LogContext } from '../tables/log-context.js';
import { decide, isMet, takenOperations } from './conditions.js';
import type { Decided, TakenOperation } from './conditions.js';
import { resolveIncrement } from './resolve-increment.js';
import { runOperations } from './run-operations.js';

interface Dependencies {
  readonly keyspace: Keyspace;
  readonly quota: Quota;
  readonly limits: PrefixLimits;
  readonly leases: Leases;
  readonly auth: Auth;
  readonly locks: Locks;
}

/** Puts, increments, deletes and transactions. Each makes all its checks first, and changes nothing unless it succeeds. */
export class Kv {
  private readonly keyspace: Keyspace;
  private readonly quota: Quota;
  private readonly limits: PrefixLimits;
  private readonly leases: Leases;
  private readonly auth: Auth;
  private readonly locks: Locks;

  constructor(
    private readonly context: LogContext,
    features: Dependencies,
  ) {
    ({
      keyspace: this.keyspace,
      quota: this.quota,
      limits: this.limits,
      leases: this.leases,
      auth: this.auth,
      locks: this.locks,
    } = features);
  }

  /** A put is no transaction, which would cost three times as much. */
  put(mutation: Mutation, given: PutCommand): GrowthResultOf<PutCommand> {
    const command = this.resolve(given);
    const replacedBytes = (): number => mutation.prefetched.replacedBytes ?? this.replacedBytes(command.entries);
    const bytes = writtenBytes(command);
    const refusal =
      this.conditionRefusal(command) ??
      this.putLeaseRefusal(command) ??
      this.putLimitRefusal(command, bytes, mutation.prefetched) ??
      this.quota.growthRefusal(bytes, replacedBytes);
    if (refusal !== null) {
      return refusal;
    }
    this.noteLease(mutation, command.lifetime);
    mutation.putAll(command);
    return { kind: 'written', revision: this.keyspace.revision };
  }

  increment(mutation: Mutation, command: IncrementCommand): GrowthResultOf<IncrementCommand> {
    const { keyspace, leases } = this;
    const write = resolveIncrement({ keyspace, leases, level: this.context.level }, command);
    if ('kind' in write) {
      return write;
    }
    const bytes = writtenCost(write);
    const refusal =
      this.putLeaseRefusal({ entries: [write], lifetime: write.lifetime }) ??
      this.limits.growth({ keys: 1, bytes })?.setKey(write.key, bytes).refusal() ??
      this.quota.growthRefusal(bytes, () => keyspace.costOf(write.key));
    if (refusal !== null) {
      return refusal;
    }
    this.noteLease(mutation, write.lifetime);
    mutation.put(write);
    return { kind: 'incremented', revision: keyspace.revision, value: write.sum, remainingMs: write.remainingMs };
  }

  delete(mutation: Mutation, command: DeleteCommand): ResultOf<DeleteCommand> {
    return this.conditionRefusal(command) ?? this.deleted(mutation.delete(command.key));
  }

  deletePrefix(mutation: Mutation, prefix: string): Result<'deleted'> {
    return this.deleted(mutation.deletePrefix(prefix));
  }

  transact(mutation: Mutation, transaction: TransactionCommand): GrowthResultOf<TransactionCommand> {
    const decided = this.decide(transaction, mutation.prefetched);
    const taken = takenOperations(decided);
    const refusal =
      taken.find((operation) => operation.op === 'increment')?.refusal ?? this.transactionLeaseRefusal(taken);
    if (refusal !== null) {
      return refusal;
    }
    const writes = this.keyspace.pending(mutation);
    const results = runOperations(writes, decided, this.context.level);
    if (results === null) {
      return { kind: 'transactionTooLarge' };
    }
    const bytes = writes.addedBytes();
    const growth = this.limits.growth({ keys: taken.length, bytes });
    if (growth !== null) {
      writes.report(growth);
    }
    const sizeRefusal = growth?.refusal() ?? this.quota.growthRefusal(bytes, () => writes.freedBytes());
    if (sizeRefusal !== null) {
      return sizeRefusal;
    }
    for (const { lease } of leasedPutsOf(taken)) {
      this.auth.noteAttached(mutation, lease);
    }
    writes.commit();
    return { kind: 'transaction', revision: this.keyspace.revision, succeeded: decided.succeeded, results };
  }

  /** Returns the result of a put or a delete whose condition fails, or null. A put with a condition has one entry. */
  conditionRefusal(command: PutCommand | DeleteCommand): Result<'conditionFailed'> | null {
    if (command.condition === null) {
      return null;
    }
    const modRevision = this.keyspace.modRevision(
      command.kind === 'put' ? (command.entries.at(0)?.key ?? '') : command.key,
    );
    return isMet(command.condition, modRevision)
      ? null
      : { kind: 'conditionFailed', revision: this.keyspace.revision, modRevision };
  }

  /** The put with the lifetime that it would write now. */
  resolve(put: PutCommand): PutCommand {
    return this.keyspace.resolveLifetime(put.entries.at(0)?.key ?? '', put);
  }

  /** The branches that a transaction would take now. */
  decide(transaction: Transaction, { compared }: Prefetched): Decided {
    const { keyspace, leases, locks } = this;
    return decide({ keyspace, leases, locks, compared, level: this.context.level }, transaction);
  }

  /** The cost of the keys that these entries would replace. */
  replacedBytes(entries: Entries): number {
    let bytes = 0;
    for (const { key } of entries) {
      bytes += this.keyspace.costOf(key);
    }
    return bytes;
  }

  private putLimitRefusal(put: PutCommand, bytes: number, { limitRefusal }: Prefetched): Result<'prefixFull'> | null {
    return limitRefusal === undefined
      ? (this.limits.growth({ keys: put.entries.length, bytes })?.put(put, put.entries).refusal() ?? null)
      : limitRefusal;
  }

  private putLeaseRefusal({
    entries,
    lifetime,
  }: Pick<PutCommand, 'entries' | 'lifetime'>): Result<'leaseNotFound' | 'leaseFull'> | null {
    if (lifetime === undefined || !('lease' in lifetime)) {
      return null;
    }
    const keys = entries.slice(0, keysPerLeaseMax + 1).map(({ key }) => key);
    return this.leases.attachRefusal(lifetime.lease, keys);
  }

  private transactionLeaseRefusal(taken: readonly TakenOperation[]): Result<'leaseNotFound' | 'leaseFull'> | null {
    const keysByLease = new Map<LeaseId, string[]>();
    for (const { lease, key } of leasedPutsOf(taken)) {
      keysByLease.set(lease, [...(keysByLease.get(lease) ?? []), key]);
    }
    for (const [lease, keys] of keysByLease) {
      const refusal = this.leases.attachRefusal(lease, keys);
      if (refusal !== null) {
        return refusal;
      }
    }
    return null;
  }

  private noteLease(mutation: Mutation, lifetime: PutLifetime | undefined): void {
    if (lifetime !== undefined && 'lease' in lifetime) {
      this.auth.noteAttached(mutation, lifetime.lease);
    }
  }

  private deleted(count: number): Result<'deleted'> {
    return { kind: 'deleted', revision: this.keyspace.revision, deleted: count };
  }
}

/** The cost of the keys that a put writes. */
export function writtenBytes(put: PutCommand): number {
  const { entries } = put;
  const { keyBytes, valueBytes } = sizesOf(entries);
  const hasExtra = writesExtra(put);
  // The cost is linear in both lengths.
  return keyCost(keyBytes, valueBytes, hasExtra) + (entries.length - 1) * keyCost(0, 0, hasExtra);
}
