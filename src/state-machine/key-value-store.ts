import { MalformedBytesError, NewerFormatError } from '../lib/bytes.js';
import { Steps } from '../lib/steps.js';
import { applyDelete, applyDeletePrefix, applyPut, applyTransaction } from './apply-keys.js';
import { applyLease, grantedBefore } from './apply-lease.js';
import { applyLock, goOnAtLock, grantFreed, holderOf, isHeld } from './apply-lock.js';
import type { LockHolder } from './keyspace/records/lock-holders.js';
import { applyQuota, localRefusal, rememberRefusal } from './apply-quota.js';
import { accessRefusal, applyRights, commandRefusal } from './apply-rights.js';
import type { AccessRefusal } from './apply-rights.js';
import { applyRestore, expireStaging, forgetStaging } from './apply-restore.js';
import { bulkSteps, isBulk } from './bulk-commands.js';
import { keyBlocks } from './snapshot/backup-blocks.js';
import type { BackupContents } from './snapshot/backup-blocks.js';
import { decodeCommand } from './commands/command-codec.js';
import { bulkCostOf, freesSpace, isUrgent, remedyOf } from './commands/command-priority.js';
import type {
  Actor,
  Command,
  CommandEnvelope,
  HistoryCommand,
  Idempotency,
  LevelCommand,
  PlaceName,
} from './commands/commands.js';
import type { LeaseId, Lifetime } from './commands/lifetimes.js';
import type { Need } from './commands/rights.js';
import { rememberedKey } from './commands/visible-ascii.js';
import { idempotencyLimits } from './idempotency/idempotency-table.js';
import type { IdempotencyEntry } from './idempotency/idempotency-entry.js';
import type { IdempotencyLimits, IdempotencyTable } from './idempotency/idempotency-table.js';
import type { Result, ResultOf } from './commands/result-handlers.js';
import type { CommandResult, RangeRequest, RangeResult, StoredValue } from './commands/results.js';
import type { Lease } from './leases/lease-table.js';
import { waiterKeptMs } from './locks/wait-queue.js';
import type { Waiter } from './locks/wait-queue.js';
import { heldLocks } from './lock-listing.js';
import type { ListedLock } from './lock-listing.js';
import { isLeaseBorrowed, releaseRefusal } from './lock-release.js';
import type { TokenTable } from './auth/token-table.js';
import { fromOrderedForm } from './keyspace/records/key-order.js';
import { SnapshotReader } from './snapshot/snapshot-reader.js';
import { createSnapshotVerifier } from './snapshot/snapshot-verifier.js';
import { snapshotPieces } from './snapshot/snapshot-writer.js';
import { rememberedOf } from './apply/remembered-result.js';
import { CurrentView } from './keyspace/current-view.js';
import { Past } from './keyspace/past.js';
import { StoreState } from './state/store-state.js';
import type { MemberCapacities } from './quota/member-capacities.js';
import { dataBytes, usedBytes } from './state/usage.js';
import type { Quota } from './state/usage.js';

interface Applied {
  readonly index: number;
  readonly timeMs: number;
  readonly data: Uint8Array;
}

/**
 * The replicated key-value data of one node, in memory.
 *
 * All methods are synchronous, and the state depends only on the commands that were applied.
 */
export class KeyValueStore {
  /** Whether {@link reclaim} spends more time to free more memory. It is local to a node and changes no result. */
  isMemoryTight = false;
  private state: StoreState;

  /** @param limits - Only tests pass their own. The limits decide what commands do, so all nodes must have the same. */
  constructor(private readonly limits: IdempotencyLimits = idempotencyLimits) {
    this.state = new StoreState(limits);
  }

  /**
   * Applies one committed command. Bytes that are not a command have the result `malformed`, on every node.
   *
   * @param applied - `index` grows from call to call. `timeMs` is the time of the log, a non-negative integer.
   * @throws NewerFormatError if only a later version knows the command: the state of this node would diverge if it
   *   skipped it.
   */
  apply(applied: Applied): CommandResult {
    const result = this.decide(applied, readEnvelope(applied.data));
    this.state.deferred.finish();
    return result;
  }

  /** Like {@link apply}, but returns the steps of a command that touches many keys. They must end before the next command. */
  begin(applied: Applied): CommandResult | Steps<CommandResult> {
    const envelope = readEnvelope(applied.data);
    return envelope !== null && isBulk(envelope.command)
      ? new Steps(bulkSteps(this.state, envelope, () => this.decide(applied, envelope)))
      : this.decide(applied, envelope);
  }

  /**
   * Whether a command has made only some of its changes. Reading keys, history or checksum then makes the rest at once, which is
   * correct but stalls the node. Sizes, expiry times and lock places lag instead.
   */
  get isBusy(): boolean {
    return !this.state.deferred.isEmpty;
  }

  /** Makes a few of the changes that keep the store {@link isBusy}. */
  step(): void {
    this.state.deferred.step();
  }

  /** The state as of this call, in pieces of at most 64 KiB. Each is created when it is taken, and owns its memory. */
  snapshot(): Iterable<Uint8Array> & { readonly release: () => void } {
    const frozen = this.settled.freeze();
    const release = (): void => {
      frozen.keys.release();
      frozen.history?.changes.release();
      frozen.staging?.keys.release();
    };
    return { [Symbol.iterator]: () => snapshotPieces(frozen), release };
  }

  /**
   * What a snapshot would hold: the number of keys and remembered results, their estimated size in memory, and that of the
   * history.
   */
  size(): { readonly records: number; readonly bytes: number; readonly historyBytes: number } {
    const records = this.keyCount + this.idempotencyEntryCount;
    return { records, bytes: this.byteEstimate, historyBytes: this.historyBytes };
  }

  /** All keys as of this call, for a backup. Each block is created when the caller takes it. Replaced values stay until `release`. */
  backup(): BackupContents & { readonly release: () => void } {
    const { revision, level } = this.state;
    const keys = this.settled.keys.freeze();
    return {
      revision,
      level,
      keyCount: keys.keyCount,
      blocks: { [Symbol.iterator]: () => keyBlocks(keys) },
      release: keys.release,
    };
  }

  /** Starts to replace the whole state. The present state stays active until {@link SnapshotReader.finish}. */
  startRestore(): SnapshotReader {
    return new SnapshotReader(new StoreState(this.limits), (restored) => {
      this.state = restored;
    });
  }

  /** Like {@link startRestore} without building the state. */
  startVerification(): Pick<SnapshotReader, 'add' | 'verify' | 'loadedBytes'> {
    return createSnapshotVerifier();
  }

  /** Drops the data to make room for a snapshot. The tokens stay, so that requests are authenticated meanwhile. */
  unload(): void {
    const { level, rights, capacities } = this.state;
    this.state = Object.assign(new StoreState(this.limits), { level, rights, capacities });
  }

  /** Returns to the state before the first command. */
  reset(): void {
    this.state = new StoreState(this.limits);
  }

  /** Whether a command only frees space: it is accepted even when little storage is free. */
  mayUseReserve(command: Uint8Array): boolean {
    return freesSpace(command);
  }

  /** Whether a command keeps a lease alive, ends one, releases a lock or revokes a token: an overloaded node takes it too. */
  isUrgent(command: Uint8Array): boolean {
    return isUrgent(command);
  }

  remedyOf(command: Uint8Array): ReturnType<typeof remedyOf> {
    return remedyOf(command);
  }

  bulkCostOf(command: Uint8Array): number {
    return bulkCostOf(command);
  }

  /** 16 hexadecimal digits, equal on all nodes that applied the same commands. Takes constant time. */
  checksum(): string {
    return this.settled.checksum();
  }

  /** Says which commands and formats all members can read, see `levelMax`. Never falls. */
  get level(): number {
    return this.state.level;
  }

  /** Grows by one with each command that writes or deletes keys, by more with a restore or a rescue. Never falls. */
  revision(): number {
    return this.state.revision;
  }

  /** The value of a key, undefined if there is no such key. It is a view, valid until the next change. */
  get(key: string): StoredValue | undefined {
    return this.settled.keys.get(key);
  }

  /**
   * A page of the keys that begin with a prefix, in byte order. The values are views, valid until the next change.
   * Takes time in proportion to the number of items.
   */
  range(request: RangeRequest): RangeResult {
    return new CurrentView(this.settled.keys).list(request);
  }

  /** How many keys begin with `prefix`. Visits none of them. */
  count(prefix: string): number {
    return this.settled.keys.count(prefix);
  }

  /** The oldest revision that can be read. Below `historyLevel` it is the present one. */
  get oldestRevision(): number {
    return this.state.hasHistory ? this.settled.history.oldest : this.state.revision;
  }

  /**
   * The store as it was, with values that are views, valid until the next change. Revisions must be from
   * {@link oldestRevision} to {@link revision}.
   */
  get past(): Past {
    return new Past(this.settled.keys, this.state.history);
  }

  get keyCount(): number {
    return this.state.keys.keyCount;
  }

  /** Estimated memory of the state, in bytes. */
  get byteEstimate(): number {
    const { idempotency, staging } = this.state;
    return dataBytes(this.state) + idempotency.memoryBytes + (staging?.map.usedBytes ?? 0);
  }

  /** What the members can hold. Another object after each change. */
  get capacities(): MemberCapacities {
    return this.state.capacities;
  }

  /** The bytes that count towards a quota. */
  usedBytes(quota: Quota): number {
    return usedBytes(this.state, quota);
  }

  /** Checks a command against the quota of this node while the cluster has none. */
  localRefusal(envelope: CommandEnvelope, quota: Quota): Result<'quotaExceeded' | 'idempotencyTableFull'> | null {
    return this.state.capacities.lowest === null ? localRefusal(this.state, envelope, quota) : null;
  }

  /**
   * Frees a little unused memory without changing the state. Views become invalid.
   *
   * @returns Whether there may be more to do.
   */
  reclaim(): boolean {
    return this.state.keys.reclaim(this.isMemoryTight);
  }

  /** The memory of the remembered responses, and when the next one expires. */
  get remembered(): Pick<IdempotencyTable, 'memoryBytes' | 'nextExpiryMs'> {
    return this.state.idempotency;
  }

  /** What a retry with this idempotency key would find. @param tokenName - Empty without a token. */
  rememberedResult(key: string, tokenName: string): IdempotencyEntry['result'] | undefined {
    return this.state.idempotency.peek(rememberedKey(key, tokenName), this.state.lastTimeMs)?.result;
  }

  /** Memory of the history, in bytes. */
  get historyBytes(): number {
    return this.state.history.bytes;
  }

  /** Grows with each change, by its size in the history. Another node has another number. */
  get historyWritten(): number {
    return this.state.history.written;
  }

  /**
   * When the leader has to say that time goes by, in milliseconds of the log: the next lease or key ends then. Null if nothing
   * ends by itself.
   */
  get nextEndMs(): number | null {
    const { leases, keys, places, lastTimeMs } = this.state;
    const placesMs = places.size === 0 ? Infinity : lastTimeMs + (places.hasMoreExpired ? 0 : waiterKeptMs);
    const ends = [leases.first?.endsMs ?? Infinity, keys.nextExpiryMs, placesMs];
    return Math.min(...ends) === Infinity ? null : Math.min(...ends);
  }

  /** The time of the log up to which commands were applied, in milliseconds. */
  get timeMs(): number {
    return this.state.lastTimeMs;
  }

  get leaseCount(): number {
    return this.state.leases.size;
  }

  /** A lease that has not ended, with the time that is left and its keys in byte order. */
  lease(id: LeaseId): (Lease & { readonly keys: readonly string[] }) | undefined {
    const { leases, keys, lastTimeMs } = this.settled;
    const lease = leases.find(id, lastTimeMs);
    return lease && { ...lease, keys: keys.lifetimes.withLease(id).map(fromOrderedForm) };
  }

  leaseKeyCount(id: LeaseId): number {
    return this.settled.keys.leaseKeyCount(id);
  }

  /** How many keys {@link leaseKeyCount} would look up now. It differs between nodes. */
  leaseKeyLookups(id: LeaseId): number {
    return this.settled.keys.leaseKeyLookups(id);
  }

  /** When a key goes by itself: with its lease, or after so many milliseconds. Null: it stays for good. */
  lifetimeLeft(key: string): Lifetime | null {
    const { lease = null, expiresMs = null } = this.settled.keys.extraOf(key) ?? {};
    if (lease !== null) {
      return { lease };
    }
    return expiresMs === null ? null : { ttlMs: Math.max(0, expiresMs - this.state.lastTimeMs) };
  }

  /** All tokens, and whether requests need one. Another object after each change. */
  get rights(): TokenTable {
    return this.state.rights;
  }

  /** Why the owner of a token may not do what takes all of `needs`; null: he may. */
  refusalOf(actor: Actor | undefined, needs: Iterable<Need>): AccessRefusal | null {
    return accessRefusal(this.state, actor, needs);
  }

  /** Who holds a lock; null: nobody. The value is a view, valid until the next change. */
  lockHolder(name: string): (LockHolder & { readonly value: Uint8Array }) | null {
    const holder = holderOf(this.settled, name);
    const stored = holder === null ? undefined : this.get(holder.key);
    return holder === null || stored === undefined ? null : { ...holder, value: stored.value };
  }

  /** See {@link heldLocks}. Valid until the next change. */
  locks(range: Record<'prefix' | 'after', string>): Iterable<ListedLock | string> {
    return heldLocks(this.settled, range);
  }

  /** The place of a request at a lock; undefined if it has none. */
  lockPlace(name: PlaceName): Pick<Waiter, 'attemptId' | 'phase'> | undefined {
    return this.state.places.find(name);
  }

  /** See `WaitQueue.takeChanged`. */
  takeChangedPlaces(): readonly PlaceName[] | null {
    return this.state.places.takeChanged();
  }

  /** What `lockReleaseLevel` decides about the release of a lock, for the requests of a cluster below that level. */
  checkRelease(
    holder: LockHolder,
    actor: Actor | undefined,
  ): { refusal: AccessRefusal | null; isLeaseBorrowed: boolean } {
    return {
      refusal: releaseRefusal(this.settled, holder, actor),
      isLeaseBorrowed: isLeaseBorrowed(this.state, holder),
    };
  }

  /** The leases that have not ended, by id, from the one after `after` on. */
  *leases(after: LeaseId): Generator<Lease, void> {
    const { leases, lastTimeMs } = this.state;
    for (const lease of leases.entries(after + 1)) {
      if (lease.endsMs > lastTimeMs) {
        yield lease;
      }
    }
  }

  /** What leaders said about the history last. */
  get historyNotes(): Pick<HistoryCommand, 'bytesMax'> & { readonly epochMs: number | null } {
    const { bytesMax, clock } = this.state.history;
    return { bytesMax, epochMs: clock.segments.at(-1)?.epochMs ?? null };
  }

  /** Number of commands whose results are remembered. */
  get idempotencyEntryCount(): number {
    return this.state.idempotency.entryCount;
  }

  /** Size of the remembered results in bytes, as {@link IdempotencyLimits} counts it. */
  get idempotencyBytes(): number {
    return this.state.idempotency.bytes;
  }

  /** The state with all changes of the present command. */
  private get settled(): StoreState {
    this.state.deferred.finish();
    return this.state;
  }

  /** Applies a command except for the changes that it defers. */
  private decide(applied: Applied, envelope: CommandEnvelope | null): CommandResult {
    const state = this.settled;
    state.lastTimeMs = Math.max(state.lastTimeMs, applied.timeMs);
    state.entryIndex = applied.index;
    state.tokenName = envelope?.actor?.tokenName ?? '';
    state.requestKey = envelope?.idempotency ? rememberedKey(envelope.idempotency.key, state.tokenName) : '';
    expireStaging(state);
    if (envelope === null) {
      return { kind: 'malformed' };
    }
    const refusal = commandRefusal(state, envelope);
    if (refusal !== null) {
      return refusal;
    }
    this.beginChange();
    const result =
      envelope.idempotency === null ? this.execute(envelope) : this.executeOnce(envelope, envelope.idempotency);
    state.deferred.afterwards(() => {
      grantFreed(state);
    });
    return result;
  }

  private executeOnce(envelope: CommandEnvelope, idempotency: Idempotency): CommandResult {
    const { command } = envelope;
    const { idempotency: table, lastTimeMs: timeMs } = this.state;
    table.expire(timeMs);
    const known = this.findRemembered(idempotency);
    if (known !== undefined) {
      if (command.kind === 'restore') {
        forgetStaging(this.state, command.id);
      }
      if (known.fingerprint !== idempotency.fingerprint) {
        return { kind: 'idempotencyKeyReused' };
      }
      return known.result.kind === 'leased' ? this.goOn(command, known.result.lease) : known.result;
    }
    const { requestKey: key } = this.state;
    const { fingerprint, retentionMs } = idempotency;
    const refusal = rememberRefusal(this.state, command, { key, fingerprint });
    if (refusal !== null) {
      return refusal;
    }
    const result = this.execute(envelope);
    const remembered = rememberedOf(command, result, this.state.revision);
    if (remembered !== null) {
      const untilMs = Math.min(timeMs + retentionMs, Number.MAX_SAFE_INTEGER);
      table.remember({ key, fingerprint, untilMs, result: remembered });
    }
    return result;
  }

  /** A client that got its token between two attempts finds what it did without. */
  private findRemembered({ key, fingerprint }: Idempotency): IdempotencyEntry | undefined {
    const { idempotency: table, lastTimeMs, requestKey } = this.state;
    const known = table.find(requestKey, lastTimeMs);
    if (known !== undefined || key === requestKey) {
      return known;
    }
    const before = table.find(key, lastTimeMs);
    return before?.fingerprint === fingerprint ? before : undefined;
  }

  /** A repeated request for a lease or a lock goes on with the lease of the first one, as it is now. */
  private goOn(command: Command, lease: LeaseId): CommandResult {
    return command.kind === 'lock' && command.step === 'acquire'
      ? goOnAtLock(this.state, command, lease)
      : grantedBefore(this.state, lease);
  }

  private execute({ command, actor, fence }: CommandEnvelope): CommandResult {
    return fence === undefined || isHeld(this.state, fence) ? this.executeHeld(command, actor) : { kind: 'lockLost' };
  }

  private executeHeld(command: Command, actor: Actor | undefined): CommandResult {
    switch (command.kind) {
      case 'put':
        return applyPut(this.state, command);
      case 'delete':
        return applyDelete(this.state, command);
      case 'deletePrefix':
        return applyDeletePrefix(this.state, command);
      case 'restore':
        return applyRestore(this.state, command);
      case 'level':
        return this.raiseLevel(command);
      case 'transaction':
        return applyTransaction(this.state, command);
      case 'history':
        return this.noteHistory(command);
      case 'lease':
        return applyLease(this.state, command, actor);
      case 'lock':
        return applyLock(this.state, command, actor);
      case 'quota':
        return applyQuota(this.state, command);
      case 'rights':
        return applyRights(this.state, command);
    }
  }

  private noteHistory({ bytesMax, sinceRevision, epochMs }: HistoryCommand): ResultOf<HistoryCommand> {
    const { history } = this.state;
    history.setBytesMax(bytesMax);
    history.clock.set({ sinceRevision, epochMs });
    return { kind: 'noted' };
  }

  /** The revision counts only if the command changes a key. */
  private beginChange(): void {
    const { history, revision, lastTimeMs, tokenName } = this.state;
    this.state.changeRevision = revision + 1;
    this.state.change = { revision: revision + 1, timeMs: lastTimeMs, tokenName, deletionKind: 3 };
    history.begin(this.state.change);
  }

  private raiseLevel({ level, revisionBump }: LevelCommand): ResultOf<LevelCommand> {
    const { state } = this;
    const hadHistory = state.hasHistory;
    state.level = Math.max(state.level, level);
    state.revision = Math.min(state.revision + revisionBump, Number.MAX_SAFE_INTEGER);
    if (!hadHistory || revisionBump > 0) {
      state.restartHistory();
    }
    return { kind: 'levelRaised', level: state.level, revision: state.revision };
  }
}

/** Null if the bytes are not a command. Every node comes to the same result. */
function readEnvelope(data: Uint8Array): CommandEnvelope | null {
  try {
    return decodeCommand(data);
  } catch (error) {
    if (error instanceof NewerFormatError) {
      throw new NewerFormatError(
        `the log holds what a newer version of raftdb wrote (${error.message}): ` +
          'start the version that the other members run; nothing was changed here',
      );
    }
    if (error instanceof MalformedBytesError) {
      return null;
    }
    throw error;
  }
}
