import type { Item } from '../../../../src/api/answers.js';
import type { RaftdbClient } from '../client.js';
import { hasCode } from '../errors.js';
import type { HeldLock } from '../locking/lock.js';
import type { Operation } from '../transactions.js';

/** A run covers the calls of this part of its period: a schedule is not exact, and its next call must not be covered. */
const coveredPart = 0.9;

/** A mark outlives its period by another one, and at least so long, for calls that were delayed. In milliseconds. */
const retentionMsMin = 600_000;

/** The store's limits of a time to live, in milliseconds. */
const ttlMsMin = 1000;
const ttlMsMax = 365 * 24 * 3_600_000;

interface Mark {
  /** Start of the period, in ISO 8601. */
  readonly since: string;
  /** What is left of the key's time to live when the run stops covering new calls. */
  readonly retentionMs: number;
  /** Whether the alias was written with it. */
  readonly hasAlias: boolean;
}

/** A call of a method with `oncePer`. */
export interface PeriodicCall {
  readonly method: string;
  readonly periodMs: number;
  /** When the method was called, by `Date.now()`. */
  readonly dueMs: number;
}

/**
 * Records the period for which a method last ran, in `LOCK/done/METHOD`, which the token rule of the lock covers.
 *
 * A period is over as soon as the wall clock or the store's clock says so. The store's clock stops while there is no leader, and a wall
 * clock can be behind.
 *
 * Earlier clients know only the alias `LOCK.done/METHOD`, which holds a time and expires with the period. It is read and written wherever
 * the token permits, so both kinds of replica see each other's runs, and deleting it lets the method run again.
 */
export class PeriodMark {
  private readonly key: string;
  private readonly alias: string;
  private readonly coveredMs: number;
  private mayUseAlias = true;
  private readRevision = 0;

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
    const alias = await this.readAlias();
    if (alias !== undefined && !this.isAfterPeriod(String(alias.value))) {
      return true;
    }
    const mark = await this.client.getItem<Mark>(this.key, { level: 'consistent' });
    if (mark === undefined) {
      return false;
    }
    this.readRevision = mark.modRevision;
    const { since, retentionMs, hasAlias } = mark.value;
    const leftMs = (mark.remainingMs ?? Infinity) - retentionMs;
    const isAliasDeleted = hasAlias && this.mayUseAlias && alias === undefined && leftMs > 0;
    const delayMs = Math.max(0, Date.now() - this.call.dueMs);
    return !isAliasDeleted && leftMs + delayMs > 0 && !this.isAfterPeriod(since);
  }

  /**
   * Records a run. This also works after the lock is lost, unless a later holder has recorded one.
   *
   * @param startedMs - When the run started, by `Date.now()`.
   */
  async write(startedMs: number): Promise<void> {
    const { name: lock, fence } = this.held;
    const then = this.putsFor(startedMs);
    const unchanged = { key: this.key, modRevision: this.readRevision + 1, is: '<' } as const;
    try {
      await this.client.txn({ if: [{ lock, fence }], then, else: [{ op: 'txn', if: [unchanged], then }] });
    } catch (error) {
      this.dropAliasAfter(error);
      await this.write(startedMs);
    }
  }

  /** Whether a run that started at `startedMs` would still cover a call that is made now. */
  isCurrent(startedMs: number): boolean {
    return Date.now() < startedMs + this.coveredMs;
  }

  private async readAlias(): Promise<Item | undefined> {
    try {
      return await this.client.getItem(this.alias, { level: 'consistent' });
    } catch (error) {
      this.dropAliasAfter(error);
      return undefined;
    }
  }

  /** False for a string that is no time: such a key counts for as long as it exists. */
  private isAfterPeriod(since: string): boolean {
    return this.call.dueMs >= Date.parse(since) + this.coveredMs;
  }

  private putsFor(startedMs: number): readonly Operation[] {
    const { dueMs, periodMs } = this.call;
    // A run that is whole periods late counts for the one in which it starts, so calls that piled up do not all run.
    const sinceMs = startedMs - (Math.max(0, startedMs - dueMs) % Math.max(1, periodMs));
    const since = new Date(sinceMs).toISOString();
    const leftMs = Math.round(sinceMs + this.coveredMs - Date.now());
    const ttlMs = validTtlMs(Math.max(0, leftMs) + Math.max(periodMs, retentionMsMin));
    const value: Mark = { since, retentionMs: ttlMs - leftMs, hasAlias: this.mayUseAlias };
    const mark: Operation = { op: 'put', key: this.key, value, ttl: `${ttlMs}ms` };
    // After a late run, earlier clients that were delayed as well must still find the alias.
    const aliasMs = validTtlMs(Math.max(leftMs, startedMs + periodMs - this.coveredMs - Date.now()));
    return this.mayUseAlias ? [mark, { op: 'put', key: this.alias, value: since, ttl: `${aliasMs}ms` }] : [mark];
  }

  /** @throws The error, unless the token may lack the permission for the alias. */
  private dropAliasAfter(error: unknown): void {
    if (!this.mayUseAlias || !hasCode(error, 'FORBIDDEN')) {
      throw error;
    }
    this.mayUseAlias = false;
  }
}

function validTtlMs(ms: number): number {
  return Math.min(ttlMsMax, Math.max(ttlMsMin, Math.round(ms)));
}
