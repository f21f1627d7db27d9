import { randomBytes } from 'node:crypto';
import { In, LessThanOrEqual, MoreThanOrEqual } from 'typeorm';
import type { Repository } from 'typeorm';
import { assert, at } from '../../shared/lib/assert.js';
import { isLaterEpoch } from '../../shared/rules/cluster-epoch.js';
import type { StoredIdentity } from '../../consensus/ports/log-store.port.js';
import type { HardState, InstanceId, LogIndex, NodeId } from '../../raft/index.js';
import { HardStateEntity } from '../entities/hard-state.entity.js';
import { LogBaseEntity } from '../entities/log-base.entity.js';
import { LogBatchEntity } from '../entities/log-batch.entity.js';
import { NodeIdentityEntity } from '../entities/node-identity.entity.js';
import { LostWritesError, StorageError, closed, corrupt } from '../errors/storage.errors.js';
import { decodeBatch, encodeBatch, openBatch, sealBatch } from './batch-codec.js';
import type { EncodedWrite, EntryBatch } from './batch-codec.js';
import { freeLarge } from './large-buffers.js';
import { loadLog, loadPosition, slicesOf, toBatch, toRow } from './load-log.js';
import { positionAfter } from './log-position.js';
import type { LogBase, LogPosition } from './log-position.js';
import { reachOf } from './log-reach.js';
import type { LogReach } from './log-reach.js';
import { readMarks, writeMark } from './marks.js';
import { baseChecksum, identityChecksum, requireRowChecksum } from './row-checksum.js';
import type { RowCipher } from './row-cipher.js';
import { RowUpkeep } from './row-upkeep.js';
import { logData } from './sql-session.js';
import type { SqlSession } from './sql-session.js';

export const logEntities = [LogBatchEntity, HardStateEntity, LogBaseEntity, NodeIdentityEntity];

/** Random bytes in an instance id. */
const instanceIdBytes = 16;

/** One transaction of a compaction ends at either limit, so that writes run in between. */
const compactedRowsMax = 512;
const compactedBytesMax = 2 * 2 ** 20;

/** The stored data besides the batches. */
export interface OpenedLog {
  readonly identity: StoredIdentity;
  readonly hardState: HardState | null;
  /** See `LogStore.rival`. */
  readonly rival: string | null;
}

/** What the tables say before this start is counted. */
export interface FoundLog {
  /** Null if the data are opened for the first time. */
  readonly instanceId: InstanceId | null;
  readonly base: LogBase;
}

/**
 * The log of a node in its tables, one row per batch. Every write is one transaction. The contract of the methods is
 * that of `LogStore`. A subclass for each database implements {@link LogRepository.append}.
 *
 * After a failed write the end of the log is in doubt: calls are refused until {@link LogRepository.open} has read it
 * again.
 */
export abstract class LogRepository<Session extends SqlSession = SqlSession> {
  readonly upkeep: RowUpkeep;
  private readonly batches: Repository<LogBatchEntity>;
  private readonly bases: Repository<LogBaseEntity>;
  private readonly identities: Repository<NodeIdentityEntity>;
  private position: LogPosition | null = null;
  /** The position if the write that failed is stored nevertheless. */
  private doubtful: LogPosition | null = null;
  private identity: StoredIdentity | null = null;
  private refusal: Error | null = closed();

  /** @param known - The log must be at one of these positions, since a confirmed write must not be lost. Empty: any. */
  constructor(
    protected readonly session: Session,
    known: readonly LogPosition[] = [],
  ) {
    this.upkeep = new RowUpkeep(session, logData, true);
    this.batches = session.getRepository(LogBatchEntity);
    this.bases = session.getRepository(LogBaseEntity);
    this.identities = session.getRepository(NodeIdentityEntity);
    [this.position = null, this.doubtful = null] = known;
  }

  /** The possible positions of the log, as far as this process knows. */
  get known(): readonly LogPosition[] {
    return [this.position, this.doubtful].filter((position) => position !== null);
  }

  /**
   * @param take - Receives every batch, lowest index first.
   * @param approve - Called before anything is changed. If it rejects, the data are refused.
   */
  open(
    nodeId: NodeId,
    take: (batch: EntryBatch) => void,
    approve: (found: FoundLog) => Promise<void> = () => Promise.resolve(),
  ): Promise<OpenedLog> {
    return this.session.run(async () => {
      const found = await this.identities.findOneBy({ id: 1 });
      requireOwner(found, nodeId);
      const position = await loadLog(this.session, (stored) => {
        take(openBatch(this.upkeep.cipher, stored));
      });
      requireKept(this.known, position);
      if (found === null && (position.hardState !== null || position.lastIndex > 0)) {
        throw corrupt('the log has no node identity');
      }
      if (found !== null) {
        this.checkReach?.(reachOf(found, position));
      }
      await approve({ instanceId: found?.instanceId ?? null, base: position.base });
      const identity = await this.countStart(found, nodeId);
      await this.session.recordStart(identity.bootNumber);
      this.recordReach?.(reachOf(identity, position));
      const { rival } = await readMarks(this.session);
      this.position = position;
      this.doubtful = null;
      this.identity = identity;
      this.refusal = null;
      return { identity, hardState: position.hardState, rival };
    });
  }

  /** Looks for lost writes as {@link open} does, without loading or changing anything. */
  requireKept(): Promise<void> {
    return this.session.run(async () => {
      requireKept(this.known, await loadPosition(this.session));
    });
  }

  write(write: EncodedWrite): Promise<void> {
    return this.change((position) => this.store(write, position));
  }

  setClusterId(clusterId: string, write: EncodedWrite): Promise<void> {
    return this.change(async (position) => {
      const { identity } = this;
      assert(identity !== null, 'an open log has an identity');
      const { clusterId: current } = identity;
      const isFitting = current === null || current === clusterId || isLaterEpoch(clusterId, current);
      assert(isFitting, 'a node belongs to one cluster for good');
      await this.store(write, position, { ...identity, clusterId });
    });
  }

  setRival(clusterId: string | null): Promise<void> {
    return this.change(() => this.session.transaction(0, () => writeMark(this.session, 'rival', clusterId)));
  }

  async compact(index: LogIndex): Promise<void> {
    await this.session.runSlices(() => this.compactSlice(index));
    await this.session.giveBackSpace();
  }

  /** Unlike {@link compact}, it also splits the batch that continues after `index`. */
  async purge(index: LogIndex): Promise<void> {
    await this.session.runSlices(() => this.compactSlice(index));
    await this.session.run(() => this.cutThrough(index));
    await this.upkeep.recordErased(index);
  }

  convert(next: RowCipher): Promise<void> {
    return this.upkeep.convert(next, async () => {
      for await (const rows of slicesOf(this.session)) {
        await this.batches.delete({ firstIndex: In(rows.map(({ firstIndex }) => firstIndex)) });
        const opened = rows.map((row) => this.opened(row));
        const sealed = opened.map((batch) => sealBatch(next, batch));
        await this.batches.insert(sealed.map(toRow));
        for (const { payload } of [...opened, ...sealed]) {
          freeLarge([payload]);
        }
      }
    });
  }

  close(): Promise<void> {
    return this.session.close();
  }

  /**
   * Appends a batch or stores a hard state, or both, in the open transaction or else in one of its own. Every write
   * comes here, so it uses prepared statements of the driver instead of `Repository.insert` (ADR 14).
   *
   * @throws StorageError LOCKED if another process has taken over the data.
   */
  protected abstract append(batch: EntryBatch | null, hardState: HardState | null): Promise<void>;

  /** Receives what {@link open} has found, before anything is changed. It throws to refuse the data. */
  protected checkReach?(found: LogReach): void;

  /** Receives how far the log has come, after each durable write. */
  protected recordReach?(reach: LogReach): void;

  /** Runs a change of the stored log. If it fails, the position is in doubt. */
  private change(task: (position: LogPosition) => Promise<void>): Promise<void> {
    return this.session.run(async () => {
      const position = this.openPosition();
      try {
        await task(position);
      } catch (error) {
        this.refusal = await this.session.errorOf(error);
        throw this.refusal;
      }
    });
  }

  private openPosition(): LogPosition {
    if (this.refusal !== null) {
      throw this.refusal;
    }
    assert(this.position !== null, 'an open log has a position');
    return this.position;
  }

  private async store(write: EncodedWrite, before: LogPosition, identity: StoredIdentity | null = null): Promise<void> {
    const after = positionAfter(before, write);
    this.doubtful = after;
    const { reset, batches } = write;
    const [first = null] = batches;
    // The new position has the hard state with the commit index to store.
    const hardState = write.hardState === null ? null : after.hardState;
    // Nobody else writes to the log, so its end is known, and an append needs to delete nothing first.
    const isAppending = reset === null && (first === null || first.firstIndex === before.lastIndex + 1);
    if (isAppending && batches.length <= 1 && identity === null) {
      await (first === null ? this.append(null, hardState) : this.appendSealed(first, hardState));
      this.session.recordWritten(first?.payload.length ?? 0);
    } else {
      const bytes = batches.reduce((sum, batch) => sum + batch.payload.length, 0);
      await this.session.transaction(bytes, async () => {
        if (identity !== null) {
          await this.putIdentity(identity);
        }
        await this.replaceEntries(write, before);
        await this.append(null, hardState);
      });
    }
    this.advance(after, identity);
  }

  /** @param joined - The identity that the write has stored, if any. */
  private advance(position: LogPosition, joined: StoredIdentity | null): void {
    this.identity = joined ?? this.identity;
    assert(this.identity !== null, 'an open log has an identity');
    this.recordReach?.(reachOf(this.identity, position));
    this.position = position;
  }

  private async replaceEntries({ reset, batches }: EncodedWrite, before: LogPosition): Promise<void> {
    if (reset !== null) {
      await this.removeFrom(0);
      await this.putBase(reset);
    }
    const [first] = batches;
    if (first !== undefined && reset === null && first.firstIndex <= before.lastIndex) {
      await this.cutAt(first.firstIndex);
    }
    for (const batch of batches) {
      await this.appendSealed(batch);
    }
  }

  /** Removes the entries at or above `index`, also those in a batch that begins below it. */
  private async cutAt(index: LogIndex): Promise<void> {
    const row = await this.batches.findOne({
      where: { firstIndex: LessThanOrEqual(index) },
      order: { firstIndex: 'DESC' },
    });
    if (row === null || row.firstIndex === index || row.lastIndex < index) {
      await this.removeFrom(index);
      return;
    }
    const kept = encodeBatch(decodeBatch(this.opened(row)).slice(0, index - row.firstIndex));
    await this.removeFrom(row.firstIndex);
    await this.appendSealed(kept);
  }

  /** Removes the entries up to `index` from the first batch. A conflict may have cut off the others meanwhile. */
  private async cutThrough(index: LogIndex): Promise<void> {
    const position = this.openPosition();
    assert(position.lastIndex >= index, 'the stored log reaches the entry through which it is purged');
    const row = await this.batches.findOneBy({ firstIndex: LessThanOrEqual(index) });
    if (row === null) {
      return;
    }
    const entries = decodeBatch(this.opened(row));
    const base = { index, term: at(entries, index - row.firstIndex).term };
    const kept = entries.filter((entry) => entry.index > index);
    await this.session.transaction(row.byteLength, async () => {
      await this.batches.delete({ firstIndex: row.firstIndex });
      if (kept.length > 0) {
        await this.appendSealed(encodeBatch(kept));
      }
      await this.putBase(base);
    });
    this.position = { ...position, base };
  }

  private async appendSealed(batch: EntryBatch, hardState: HardState | null = null): Promise<void> {
    const { cipher } = this.upkeep;
    const sealed = sealBatch(cipher, batch);
    this.upkeep.recordStored(batch.firstIndex);
    await this.append(sealed, hardState);
    cipher.release(sealed.payload);
  }

  private opened(row: LogBatchEntity): EntryBatch {
    return openBatch(this.upkeep.cipher, toBatch(row));
  }

  private async removeFrom(index: LogIndex): Promise<void> {
    await this.batches.delete({ firstIndex: MoreThanOrEqual(index) });
  }

  private async putBase(base: LogBase): Promise<void> {
    const row = { id: 1, baseIndex: base.index, baseTerm: base.term, checksum: baseChecksum(base) };
    await this.bases.upsert(row, ['id']);
  }

  private async putIdentity(identity: StoredIdentity): Promise<void> {
    const row = { id: 1, ...identity, checksum: identityChecksum(identity) };
    await this.identities.upsert(row, ['id']);
  }

  /**
   * Removes some whole batches at or below `index`. The base moves with them, so that a lost row is noticed.
   *
   * @returns Whether there may be more to remove.
   */
  private async compactSlice(index: LogIndex): Promise<boolean> {
    const position = this.openPosition();
    const lowest = await this.batches.find({
      select: { firstIndex: true, lastIndex: true, lastTerm: true, byteLength: true },
      where: { firstIndex: LessThanOrEqual(index) },
      order: { firstIndex: 'ASC' },
      take: compactedRowsMax,
    });
    let last: LogBatchEntity | undefined;
    let bytes = 0;
    for (const row of lowest) {
      if (row.lastIndex > index || bytes >= compactedBytesMax) {
        break;
      }
      last = row;
      bytes += row.byteLength;
    }
    if (last === undefined) {
      return false;
    }
    const base = { index: last.lastIndex, term: last.lastTerm };
    await this.session.transaction(0, async () => {
      await this.batches.delete({ firstIndex: LessThanOrEqual(last.firstIndex) });
      await this.putBase(base);
    });
    this.position = { ...position, base };
    return lowest.length === compactedRowsMax || bytes >= compactedBytesMax;
  }

  /** Stores the number of this start, and at the first one the owner of the data. */
  private async countStart(found: NodeIdentityEntity | null, nodeId: NodeId): Promise<StoredIdentity> {
    const identity: StoredIdentity = {
      nodeId,
      instanceId: found?.instanceId ?? randomBytes(instanceIdBytes).toString('hex'),
      clusterId: found?.clusterId ?? null,
      bootNumber: (found?.bootNumber ?? 0) + 1,
    };
    await this.session.transaction(0, () => this.putIdentity(identity));
    return identity;
  }
}

function requireOwner(found: NodeIdentityEntity | null, nodeId: NodeId): void {
  if (found === null) {
    return;
  }
  requireRowChecksum(found.checksum, identityChecksum(found), 'the node identity row');
  if (found.nodeId !== nodeId) {
    throw new StorageError(
      'FOREIGN',
      `the data belong to node ${found.nodeId}, not to ${nodeId}; start that node, or use another data directory`,
    );
  }
}

/**
 * Checks that the database still has every write that it has confirmed. A standby that lagged may lack some.
 *
 * @throws LostWritesError
 */
function requireKept(known: readonly LogPosition[], found: LogPosition): void {
  const place = ({ lastIndex, lastTerm, hardState }: LogPosition): string =>
    JSON.stringify([
      lastIndex,
      lastTerm,
      hardState?.currentTerm ?? 0,
      hardState?.votedFor ?? null,
      hardState?.commitIndex ?? 0,
    ]);
  if (known.length > 0 && !known.some((position) => place(position) === place(found))) {
    throw new LostWritesError(found);
  }
}
