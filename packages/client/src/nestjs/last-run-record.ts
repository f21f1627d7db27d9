import type { Item, Lock } from '../../../../src/shared/protocol/answers.js';
import type { RaftdbClient } from '../client.js';
import { ttlMsMax, ttlMsMin } from '../duration.js';
import { hasCode } from '../errors.js';
import { lossError } from '../locking/held-lease.js';
import type { HeldLock } from '../locking/lock.js';
import { lockPath } from '../locking/lock-request.js';
import { isStoreFull } from '../requests/verdict.js';
import type { Runtime } from '../runtime.js';
import type { Operation, TransactionAnswer } from '../transactions.js';
import { formatOf, fullName, lacks } from './mock-client.js';

/**
 * A run suppresses further calls for this fraction of its period. Schedules are imprecise, and the next scheduled call
 * must not be suppressed.
 */
export const coveredPart = 0.9;

/** A record is retained for one more period, and at least this many milliseconds, so that delayed calls find it. */
const retentionMsMin = 600_000;

interface RunRecord {
  /** Start of the period, in ISO 8601. */
  readonly since: string;
  /** The key's remaining TTL at the time when the run stops covering new calls. */
  readonly retentionMs: number;
  /** Whether the alias was written together with this record. */
  readonly hasAlias: boolean;
  /** Whether the run was outside the schedule. */
  readonly isManual: boolean;
}

/** A call of a method with `oncePer`. */
export interface PeriodicCall {
  readonly method: string;
  readonly periodMs: number;
  /** When the method was called, by the wall clock. */
  readonly dueMs: number;
  readonly isManual: boolean;
  readonly runtime: Runtime;
}

/**
 * Records the period for which a method last ran. The key is `LOCK/done/METHOD`, which the token rule for the lock
 * covers.
 *
 * A period is over as soon as either the wall clock or the store's clock says so. The store's clock stops while there
 * is no leader, and a wall clock can be behind.
 *
 * The alias `LOCK.done/METHOD` is written with the record whenever the token permits, and expires with the period.
 * Deleting it lets the method run again.
 *
 * A full store refuses both keys, but reserves capacity for locks. The record is then stored as a substitute: the value
 * of a lock under `LOCK/done/METHOD/` that is never renewed. The next record replaces the substitute.
 */
export class LastRunRecord {
  private readonly key: string;
  private readonly alias: string;
  private readonly coveredMs: number;
  private mayUseAlias = true;
  private readRevision = 0;
  /** The leases of the substitutes that the next record replaces. */
  private replaced: string[] = [];
  private substitute: string | null = null;

  constructor(
    private readonly client: RaftdbClient,
    private readonly held: HeldLock,
    private readonly call: PeriodicCall,
  ) {
    this.key = `${held.name}/done/${call.method}`;
    this.alias = `${held.name}.done/${call.method}`;
    this.coveredMs = coveredPart * call.periodMs;
  }

  /** Whether the method has run for the period in which it was called. */
  async isDone(): Promise<boolean> {
    return (await this.hasRecord()) || this.hasSubstitute();
  }

  /** The time of the run that covers this call, in ISO 8601, if that run was manual. */
  async manualRun(): Promise<string | undefined> {
    const found = await this.client.getItem(this.key, { level: 'consistent' });
    const record = found === undefined ? undefined : this.plain<RunRecord>(found);
    return record?.value.isManual === true && this.covers(record) ? record.value.since : undefined;
  }

  private async hasRecord(): Promise<boolean> {
    const alias = await this.readAlias();
    const found = await this.client.getItem(this.key, { level: 'consistent' });
    if (found === undefined) {
      return false;
    }
    const record = this.plain<RunRecord>(found);
    this.readRevision = record.modRevision;
    const isAliasDeleted = record.value.hasAlias && this.mayUseAlias && alias === undefined && leftMsOf(record) > 0;
    return !isAliasDeleted && this.covers(record);
  }

  private async hasSubstitute(): Promise<boolean> {
    if (lacks(this.client, 'list')) {
      return false;
    }
    for await (const found of this.client.list(`${this.key}/`, { level: 'consistent' })) {
      const item = this.plain<RunRecord>(found);
      if (item.lease !== undefined && typeof (item.value as Partial<RunRecord> | null)?.since === 'string') {
        if (this.covers(item)) {
          return true;
        }
        this.replaced.push(item.lease);
      }
    }
    return false;
  }

  /** The client's format, such as `exactJson`, may leave values unparsed. */
  private plain<Value>(item: Item): Item<Value> {
    return { ...item, value: JSON.parse(formatOf(this.client).stringify(item.value) ?? 'null') as Value };
  }

  private covers(record: Item<RunRecord>): boolean {
    const delayMs = Math.max(0, this.call.runtime.dateMs() - this.call.dueMs);
    return leftMsOf(record) + delayMs > 0 && !this.isAfterPeriod(record.value.since);
  }

  /**
   * Records a run. This also works after the lock is lost, unless a later holder has recorded one.
   *
   * @param startedMs - When the run started, by the wall clock.
   * @throws RaftdbError `LOCK_LOST` if a later holder may have repeated the run, or may be repeating it.
   */
  async write(startedMs: number): Promise<void> {
    // A mock may return nothing.
    let response: TransactionAnswer | undefined;
    try {
      response = await this.writeKeys(startedMs);
    } catch (error) {
      if (isStoreFull(error) && this.substitute === null) {
        // The caller tries again.
        await this.writeSubstitute(startedMs).catch(() => undefined);
      }
      throw error;
    }
    await this.revoke(this.substitute === null ? this.replaced : [...this.replaced, this.substitute]);
    if (response?.succeeded === false && !(await this.isOnlyRun(response))) {
      throw lossError('The lock was lost before the run was recorded.');
    }
  }

  /**
   * Whether to keep the lock, and to try again, after a full store has refused the record. Without a substitute, any
   * replica could repeat the run. With one, the record is only of use until the period ends.
   */
  needsLock(startedMs: number): boolean {
    return this.substitute === null || this.call.runtime.dateMs() < startedMs + this.coveredMs;
  }

  private async writeKeys(startedMs: number): Promise<TransactionAnswer | undefined> {
    const { name: lock, fence, fenceHeaders } = this.held;
    const then = this.putsFor(startedMs);
    const unchanged = { key: this.key, modRevision: this.readRevision + 1, is: '<' } as const;
    try {
      return await this.client.txn(
        { if: [{ lock, fence }], then, else: [{ op: 'txn', if: [unchanged], then }] },
        { fenceHeaders },
      );
    } catch (error) {
      this.dropAliasAfter(error);
      return this.writeKeys(startedMs);
    }
  }

  /**
   * Whether no other holder repeated the run, after a write without the lock. A later holder that read the record
   * before that write either still holds the lock, has replaced the record, or will fail.
   */
  private async isOnlyRun({ results, revision }: TransactionAnswer): Promise<boolean> {
    const isRecorded = (results?.[0] as Partial<TransactionAnswer> | undefined)?.succeeded === true;
    return (
      isRecorded &&
      (await this.isUnlocked()) &&
      (await this.client.getItem(this.key, { level: 'consistent' }))?.modRevision === revision
    );
  }

  private async isUnlocked(): Promise<boolean> {
    try {
      await this.client.request('GET', `${lockPath(fullName(this.client, this.held.name))}?level=consistent`);
      return false;
    } catch (error) {
      if (hasCode(error, 'NOT_LOCKED')) {
        return true;
      }
      throw error;
    }
  }

  private async writeSubstitute(startedMs: number): Promise<void> {
    const { value, ttl } = this.recordFor(startedMs);
    const path = lockPath(fullName(this.client, `${this.key}/${this.held.fence}`));
    const lock = await this.client.request<Lock>('POST', path, { body: { ttl, value } });
    this.substitute = lock.lease;
    await this.revoke(this.replaced.splice(0));
  }

  /** Ignores failures: a leftover substitute is harmless and expires. */
  private async revoke(leases: readonly string[]): Promise<void> {
    await Promise.allSettled(leases.map((lease) => this.client.request('DELETE', `/lease/${lease}`)));
  }

  private async readAlias(): Promise<Item | undefined> {
    try {
      return await this.client.getItem(this.alias, { level: 'consistent' });
    } catch (error) {
      this.dropAliasAfter(error);
      return undefined;
    }
  }

  /** False if `since` is not a timestamp: such a key covers calls for as long as it exists. */
  private isAfterPeriod(since: string): boolean {
    return this.call.dueMs >= Date.parse(since) + this.coveredMs;
  }

  private recordFor(startedMs: number): { readonly value: RunRecord; readonly ttl: string; readonly leftMs: number } {
    const { dueMs, periodMs, isManual, runtime } = this.call;
    // A run that is whole periods late counts for the period in which it starts, so that a backlog of calls does not
    // run in full.
    const sinceMs = startedMs - (Math.max(0, startedMs - dueMs) % Math.max(1, periodMs));
    const leftMs = Math.round(sinceMs + this.coveredMs - runtime.dateMs());
    const ttlMs = validTtlMs(Math.max(0, leftMs) + Math.max(periodMs, retentionMsMin));
    const value = {
      since: new Date(sinceMs).toISOString(),
      retentionMs: ttlMs - leftMs,
      hasAlias: this.mayUseAlias,
      isManual,
    };
    return { value, ttl: `${ttlMs}ms`, leftMs };
  }

  private putsFor(startedMs: number): readonly Operation[] {
    const { value, ttl, leftMs } = this.recordFor(startedMs);
    const record: Operation = { op: 'put', key: this.key, value, ttl };
    return this.mayUseAlias
      ? [record, { op: 'put', key: this.alias, value: value.since, ttl: `${validTtlMs(leftMs)}ms` }]
      : [record];
  }

  /** Stops using the alias if the error may be a missing permission for it. @throws Any other error. */
  private dropAliasAfter(error: unknown): void {
    if (!this.mayUseAlias || !hasCode(error, 'FORBIDDEN')) {
      throw error;
    }
    this.mayUseAlias = false;
  }
}

/** How much longer a record covers new calls, by the store's clock. */
function leftMsOf({ remainingMs = Infinity, value }: Item<RunRecord>): number {
  return remainingMs - value.retentionMs;
}

function validTtlMs(ms: number): number {
  return Math.min(ttlMsMax, Math.max(ttlMsMin, Math.round(ms)));
}
