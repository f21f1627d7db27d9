import type { ByteReader } from '../../shared/lib/bytes.js';
import type { MemberCapacity, QuotaCommand } from '../commands/commands.js';
import { quotaLevel } from '../commands/levels.js';
import { readCapacity, writeCapacity } from '../commands/quota-codec.js';
import type { Result, ResultOf } from '../commands/result-handlers.js';
import type { IdempotencyTable } from '../idempotency/idempotency-table.js';
import type { Keyspace } from '../keyspace/index.js';
import type { LogContext } from '../tables/log-context.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { MemberCapacities } from './member-capacities.js';

/** Remembered results that one `expire` removes, which takes a few milliseconds. */
const expiredResultsMax = 2000;

/** Leases and locks may exceed a limit by this part, at least by so many bytes or keys: elections continue in a full store. */
const coordinationHeadroom = { part: 1 / 64, bytes: 16 * 1024, keys: 16 } as const;

/** How far leases and locks may fill the quota, or the limit of a prefix. */
export function withHeadroom(max: number, of: 'bytes' | 'keys'): number {
  return max + Math.max(coordinationHeadroom[of], max * coordinationHeadroom.part);
}

/** The limits that usage is measured against. */
export type QuotaLimits = Pick<MemberCapacity, 'storeBytes' | 'idempotencyBytes'>;

/** What counts towards the quota. */
interface Consumers {
  readonly keyspace: Keyspace;
  readonly idempotency: IdempotencyTable;
  /** The cost of all leases, lock requests and schemas. */
  readonly otherBytes: () => number;
}

/**
 * Bounds the state by the lowest capacity of all members (ADR 25). Usage follows from the contents of the state alone, so it is equal
 * on all of them. The costs and constants decide results: changing one needs a new feature level.
 */
export class Quota {
  /** @param table - Empty below {@link quotaLevel}. */
  constructor(
    private readonly context: LogContext,
    private readonly consumers: Consumers,
    private table = MemberCapacities.none,
  ) {}

  /** A new object after each change. */
  get capacities(): MemberCapacities {
    return this.table;
  }

  /** Null until a member has announced its capacity. */
  get limits(): QuotaLimits | null {
    return this.table.lowest;
  }

  /** The cost of keys, leases, lock requests and schemas. */
  get dataBytes(): number {
    return this.consumers.keyspace.usedBytes + this.consumers.otherBytes();
  }

  get checksum(): Hash64 {
    return this.table.checksum;
  }

  /** The data, and the remembered results beyond their reserve. Staged keys are left out: they yield to clients' writes. */
  usedBytes({ idempotencyBytes }: QuotaLimits): number {
    return this.dataBytes + Math.max(0, this.consumers.idempotency.memoryBytes - idempotencyBytes);
  }

  /**
   * Returns why the state may not grow, or null. A command that adds nothing is admitted even above the quota.
   *
   * @param addedBytes - The cost of what the command writes.
   * @param freedBytes - The cost of what it replaces and deletes. It takes lookups, so it is called only near the quota.
   */
  growthRefusal(addedBytes: number, freedBytes: () => number): Result<'quotaExceeded'> | null {
    const { limits } = this;
    if (limits === null || addedBytes === 0) {
      return null;
    }
    const usedBytes = this.usedBytes(limits);
    const freeBytes = Math.max(0, limits.storeBytes - usedBytes);
    return addedBytes <= freeBytes || addedBytes - freedBytes() <= freeBytes
      ? null
      : { kind: 'quotaExceeded', usedBytes, limitBytes: limits.storeBytes };
  }

  /** Like {@link growthRefusal} for a lease or a lock request. Remembered results take nothing from the headroom. */
  coordinationRefusal(addedBytes: number): Result<'quotaExceeded'> | null {
    const refusal = this.growthRefusal(addedBytes, () => 0);
    if (refusal === null) {
      return null;
    }
    return this.dataBytes + addedBytes <= withHeadroom(refusal.limitBytes, 'bytes') ? null : refusal;
  }

  apply(command: QuotaCommand): ResultOf<QuotaCommand> {
    switch (command.step) {
      case 'announce':
        if (this.context.level >= quotaLevel) {
          this.table = this.table.with(command.capacity);
        }
        break;
      case 'forget':
        this.table = this.table.without(command.id);
        break;
      case 'expire':
        this.consumers.idempotency.expire(this.context.timeMs, expiredResultsMax);
    }
    return { kind: 'noted' };
  }

  /** The capacities by id, in the format of quota-codec.ts. */
  freeze(): SnapshotRecords<MemberCapacity> {
    return { items: this.table.members, write: writeCapacity };
  }

  load(page: ByteReader): void {
    this.table = this.table.with(readCapacity(page));
  }
}
