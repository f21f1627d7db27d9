import { setImmediate } from 'node:timers/promises';
import { Between, In, MoreThan } from 'typeorm';
import type { Repository } from 'typeorm';
import { assert } from '../../shared/lib/assert.js';
import { ignoreVerification } from '../../consensus/ports/snapshot-store.port.js';
import type { SnapshotDraft } from '../../consensus/ports/snapshot-store.port.js';
import type { InstanceId, LogIndex } from '../../raft/index.js';
import { SnapshotChunkEntity } from '../entities/snapshot-chunk.entity.js';
import { SnapshotOwnerEntity } from '../entities/snapshot-owner.entity.js';
import { SnapshotEntity } from '../entities/snapshot.entity.js';
import { StorageError, corrupt } from '../errors/storage.errors.js';
import type { FoundLog } from './log.repository.js';
import { freeLarge } from './large-buffers.js';
import type { RowCipher } from './row-cipher.js';
import { RowUpkeep } from './row-upkeep.js';
import { draftColumns, openChunk, requireKnownFormat, sealChunk, toColumns, toMetadata } from './snapshot-record.js';
import type { EncodedMetadata } from './snapshot-record.js';
import { snapshotData } from './sql-session.js';
import type { SqlSession } from './sql-session.js';

export const snapshotEntities = [SnapshotEntity, SnapshotChunkEntity, SnapshotOwnerEntity];

/** Complete snapshots that are kept: the newest, and one to fall back to. */
const generationsMax = 2;

/** Chunks that one task verifies or deletes, so that other tasks run in between. */
const chunksPerSlice = 16;

/** Chunks that one query of a verification reads, a MiB: building the query takes as long as reading one of them. */
const chunksPerQuery = 4;

interface Draft {
  readonly id: number;
  nextChunk: number;
  byteCount: number;
}

/**
 * The snapshots of a node in their tables, one row per chunk. The contract of the methods is that of `SnapshotStore`.
 * The newest snapshot is the one with the highest index: a local snapshot that is completed after a later one was
 * received does not replace it.
 *
 * Only a commit waits for the disk. It makes the chunks of the draft durable, and earlier deletions too.
 */
export class SnapshotRepository {
  /** See `SnapshotStore.onVerification`. */
  onVerification = ignoreVerification;
  readonly upkeep: RowUpkeep;
  private readonly snapshots: Repository<SnapshotEntity>;
  private readonly chunks: Repository<SnapshotChunkEntity>;
  private readonly owners: Repository<SnapshotOwnerEntity>;
  private readonly drafts = new Map<SnapshotDraft, Draft>();
  /** Ids of complete snapshots whose chunks all match: this process has written or verified them. */
  private readonly verified = new Set<number>();
  /** Ids of complete snapshots that cannot be used. */
  private readonly damaged = new Set<number>();
  private nextId = 1;

  constructor(
    readonly session: SqlSession,
    private readonly warn: (message: string) => void,
  ) {
    this.upkeep = new RowUpkeep(session, snapshotData, false);
    this.snapshots = session.getRepository(SnapshotEntity);
    this.chunks = session.getRepository(SnapshotChunkEntity);
    this.owners = session.getRepository(SnapshotOwnerEntity);
  }

  /**
   * Checks that the snapshots belong to the log and that an undamaged one holds the entries before it, without changes.
   *
   * @throws StorageError CORRUPT or NEWER_VERSION.
   */
  async requireFit({ instanceId, base }: FoundLog): Promise<void> {
    await this.session.run(async () => {
      const owner = await this.owners.findOneBy({ id: 1 });
      if (owner !== null && owner.instanceId !== instanceId) {
        throw corrupt('the snapshots belong to another log, which is missing');
      }
      (await this.complete()).forEach(requireKnownFormat);
    });
    const newest = await this.latest();
    if ((newest?.lastIncludedIndex ?? 0) < base.index) {
      throw corrupt(`the log begins after entry ${base.index} and no intact snapshot holds what came before`);
    }
  }

  /** Prepares the snapshots of `instanceId` after {@link requireFit}, and drops drafts and chunks that a crash left. */
  async open(instanceId: InstanceId): Promise<void> {
    await this.session.run(async () => {
      const owner = await this.owners.findOneBy({ id: 1 });
      const rows = await this.snapshots.find();
      const ids = rows.map((row) => row.id);
      const stray = (await this.idsOfChunks()).filter((id) => !ids.includes(id));
      await this.session.transaction(0, async () => {
        if (owner === null) {
          await this.owners.insert({ id: 1, instanceId });
        }
        for (const id of stray) {
          await this.snapshots.insert({ id, state: 'dropped', ...draftColumns });
        }
        await this.drop(rows.filter((row) => row.state !== 'complete').map((row) => row.id));
      });
      await this.session.setDurable(false);
      // After an outage, this process still remembers the ids of deleted snapshots as verified or damaged.
      this.nextId = Math.max(this.nextId - 1, ...ids, ...stray) + 1;
      this.drafts.clear();
    });
    this.scheduleSweep();
  }

  async latest(): Promise<EncodedMetadata | null> {
    for (const row of await this.session.run(() => this.complete())) {
      const metadata = await this.verify(row);
      if (metadata !== null) {
        return metadata;
      }
      if (!this.damaged.has(row.id)) {
        return this.latest();
      }
    }
    if (this.damaged.size > 0) {
      throw corrupt('no snapshot is intact');
    }
    return null;
  }

  async begin(draft: SnapshotDraft): Promise<void> {
    await this.session.run(async () => {
      const id = this.nextId;
      this.nextId += 1;
      await this.session.transaction(0, async () => {
        await this.forget(draft);
        await this.snapshots.insert({ id, state: draft, ...draftColumns });
      });
      this.drafts.set(draft, { id, nextChunk: 0, byteCount: 0 });
    });
    this.scheduleSweep();
  }

  write(draft: SnapshotDraft, chunk: number, data: Uint8Array): Promise<void> {
    return this.session.run(async () => {
      const open = this.openDraft(draft);
      assert(chunk === open.nextChunk, `chunk ${open.nextChunk} of the snapshot is due, not ${chunk}`);
      const row = sealChunk(this.upkeep.cipher, { snapshotId: open.id, chunk }, data);
      await this.session.transaction(data.length, () => this.chunks.insert(row));
      this.upkeep.cipher.release(row.data);
      open.nextChunk += 1;
      open.byteCount += data.length;
    });
  }

  async commit(draft: SnapshotDraft, metadata: EncodedMetadata): Promise<void> {
    await this.session.run(async () => {
      const { id, nextChunk, byteCount } = this.openDraft(draft);
      assert(nextChunk > 0 && nextChunk === metadata.chunkCount, 'a snapshot has the chunks that it claims');
      assert(byteCount === metadata.byteCount, 'a snapshot has the bytes that it claims');
      // A snapshot lacks what was erased up to its own index.
      this.upkeep.recordStored(metadata.lastIncludedIndex + 1);
      await this.session.setDurable(true);
      await this.session.transaction(0, async () => {
        await this.snapshots.update({ id }, { state: 'complete', ...toColumns(id, metadata) });
        await this.drop(await this.outdated());
      });
      await this.session.setDurable(false);
      this.drafts.delete(draft);
      this.verified.add(id);
    });
    this.scheduleSweep();
  }

  async discard(draft: SnapshotDraft): Promise<void> {
    await this.session.run(() => this.session.transaction(0, () => this.forget(draft)));
    this.scheduleSweep();
  }

  async dropPrevious(): Promise<void> {
    await this.session.run(async () => {
      const [newest, ...older] = await this.complete();
      if (newest !== undefined && older.length > 0 && this.verified.has(newest.id)) {
        await this.session.transaction(0, () => this.drop(older.map(({ id }) => id)));
      }
    });
    await this.sweep();
  }

  read(index: LogIndex, chunk: number): Promise<Uint8Array | null> {
    return this.session.run(async () => {
      const row = (await this.complete()).find((candidate) => candidate.lastIncludedIndex === index);
      if (row === undefined || chunk < 0 || chunk >= row.chunkCount) {
        return null;
      }
      return this.readChunk(row, chunk);
    });
  }

  /** Deletes the snapshots before `index`. It stays unfinished while one is being received, which may be among them. */
  async purge(index: LogIndex): Promise<void> {
    const isReceiving = await this.keepOnly((complete) => {
      const kept = complete.filter((row) => row.lastIncludedIndex >= index);
      assert(kept.length > 0, 'a snapshot covers the entries that are purged');
      return kept;
    });
    if (!isReceiving) {
      await this.upkeep.recordErased(index);
    }
  }

  /** Keeps only the newest snapshot that is intact. An older one was not verified, and its damage would stop the conversion. */
  async convert(next: RowCipher): Promise<void> {
    await this.latest();
    await this.keepOnly((complete) => complete.slice(0, 1));
    await this.upkeep.convert(next, async () => {
      for (const row of await this.complete()) {
        for (let chunk = 0; chunk < row.chunkCount; chunk += 1) {
          const place = { snapshotId: row.id, chunk };
          const plain = await this.readChunk(row, chunk);
          const { checksum, data } = sealChunk(next, place, plain);
          await this.chunks.update(place, { checksum, data });
          next.release(data);
          freeLarge([plain]);
        }
      }
    });
  }

  /** Waits for the pending calls, then disconnects. */
  close(): Promise<void> {
    return this.session.close();
  }

  /** Deletes every row besides the selected snapshots and the open drafts. @returns Whether a snapshot was being received. */
  private async keepOnly(select: (complete: SnapshotEntity[]) => SnapshotEntity[]): Promise<boolean> {
    const isReceiving = await this.session.run(async () => {
      const kept = new Set([...select(await this.complete()), ...this.drafts.values()].map(({ id }) => id));
      const others = (await this.snapshots.find()).map(({ id }) => id).filter((id) => !kept.has(id));
      await this.session.transaction(0, () => this.drop(others));
      return this.drafts.has('received');
    });
    await this.sweep();
    return isReceiving;
  }

  private async readChunk(snapshot: SnapshotEntity, chunk: number): Promise<Uint8Array> {
    const found = await this.chunks.findOneBy({ snapshotId: snapshot.id, chunk });
    return openChunk(this.upkeep.cipher, { snapshot, chunk }, found);
  }

  private openDraft(draft: SnapshotDraft): Draft {
    const open = this.drafts.get(draft);
    assert(open !== undefined, `no ${draft} snapshot was begun`);
    return open;
  }

  private async forget(draft: SnapshotDraft): Promise<void> {
    const open = this.drafts.get(draft);
    this.drafts.delete(draft);
    if (open !== undefined) {
      // The index of a draft is unknown.
      this.upkeep.recordStored(0);
      await this.drop([open.id]);
    }
  }

  /** Complete snapshots that are not known to be damaged, newest first. */
  private async complete(): Promise<SnapshotEntity[]> {
    const order = { lastIncludedIndex: 'DESC', id: 'DESC' } as const;
    const rows = await this.snapshots.find({ where: { state: 'complete' }, order });
    return rows.filter((row) => !this.damaged.has(row.id));
  }

  /** Ids of the snapshots that have chunks. Such an id must not be used again, even if the snapshot has no row. */
  private async idsOfChunks(): Promise<number[]> {
    const query = this.chunks.createQueryBuilder('chunk').select('DISTINCT chunk.snapshotId', 'id');
    return (await query.getRawMany<{ readonly id: number | string }>()).map((row) => Number(row.id));
  }

  /** Ids of snapshots to drop: older than the kept generations, damaged, or replaced by a later one of equal index. */
  private async outdated(): Promise<number[]> {
    const rows = await this.complete();
    const distinct = rows.filter((row, place) => row.lastIncludedIndex !== rows[place - 1]?.lastIncludedIndex);
    const kept = new Set(distinct.slice(0, generationsMax).map((row) => row.id));
    return [...rows.map((row) => row.id).filter((id) => !kept.has(id)), ...this.damaged];
  }

  /** Makes snapshots invisible at once. Their chunks are deleted later, in slices. */
  private async drop(ids: readonly number[]): Promise<void> {
    if (ids.length > 0) {
      await this.snapshots.update({ id: In(ids) }, { state: 'dropped' });
    }
  }

  /** @returns The metadata, or null if the snapshot is damaged, which is reported, or was replaced meanwhile. */
  private async verify(row: SnapshotEntity): Promise<EncodedMetadata | null> {
    try {
      const metadata = toMetadata(row);
      if (!this.verified.has(row.id)) {
        await this.verifyChunks(row);
        this.verified.add(row.id);
      }
      return metadata;
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'CORRUPT') {
        throw error;
      }
      const remaining = await this.session.run(() => this.complete());
      if (remaining.some((other) => other.id === row.id)) {
        this.damaged.add(row.id);
        this.warn(`the snapshot at entry ${row.lastIncludedIndex} is not used: ${error.message}`);
      }
      return null;
    }
  }

  private async verifyChunks(row: SnapshotEntity): Promise<void> {
    let bytes = 0;
    await this.onVerification({ kind: 'begin', index: row.lastIncludedIndex });
    for (let from = 0; from < row.chunkCount; from += chunksPerSlice) {
      bytes += await this.session.run(() => this.verifySlice(row, from));
      await setImmediate();
    }
    if (bytes !== row.byteCount) {
      throw corrupt(`the snapshot at entry ${row.lastIncludedIndex} is incomplete`);
    }
    await this.onVerification({ kind: 'end' });
  }

  /** @returns The bytes of the chunks. */
  private async verifySlice(row: SnapshotEntity, from: number): Promise<number> {
    const until = Math.min(row.chunkCount, from + chunksPerSlice);
    let bytes = 0;
    let found: SnapshotChunkEntity[] = [];
    for (let chunk = from; chunk < until; chunk += 1) {
      if ((chunk - from) % chunksPerQuery === 0) {
        const last = Math.min(until, chunk + chunksPerQuery) - 1;
        found = await this.chunks.find({ where: { snapshotId: row.id, chunk: Between(chunk, last) } });
      }
      const stored = found.find((each) => each.chunk === chunk) ?? null;
      const data = openChunk(this.upkeep.cipher, { snapshot: row, chunk }, stored);
      bytes += data.length;
      await this.onVerification({ kind: 'chunk', data });
    }
    return bytes;
  }

  /** A sweep that fails is repeated after the next change or start. */
  private scheduleSweep(): void {
    this.sweep().catch(() => undefined);
  }

  /** Deletes the chunks of dropped snapshots. */
  private async sweep(): Promise<void> {
    await this.session.runSlices(() => this.sweepSlice());
    await this.session.giveBackSpace();
  }

  /** @returns Whether there is more to delete. */
  private async sweepSlice(): Promise<boolean> {
    const dropped = await this.snapshots.findOneBy({ state: 'dropped' });
    if (dropped === null) {
      return false;
    }
    const [last] = await this.chunks.find({
      select: { chunk: true, snapshotId: true },
      where: { snapshotId: dropped.id },
      order: { chunk: 'DESC' },
      take: 1,
    });
    await this.session.transaction(0, () =>
      last === undefined
        ? this.snapshots.delete({ id: dropped.id })
        : this.chunks.delete({ snapshotId: dropped.id, chunk: MoreThan(last.chunk - chunksPerSlice) }),
    );
    return true;
  }
}
