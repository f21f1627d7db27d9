import { closeSync, constants, existsSync, fsyncSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { isFull } from '../../consensus/ports/outage.js';
import { toStorageError } from '../errors/classify-error.js';
import type { LogReach } from '../sql/log-reach.js';
import { fileMode } from './data-directory.js';

/** Every record has this size, so that it overwrites the previous one within one sector and needs no new space. */
const recordBytes = 256;

/** Where the fields of a record begin. It is binary, because JSON would double what the record costs a write. */
const fieldAt = { checksum: 0, currentTerm: 4, lastTerm: 12, lastIndex: 20, hasVoted: 28, owner: 29 } as const;

type Owner = Pick<LogReach, 'instanceId' | 'clusterId'>;

/**
 * A small file that says how far the log has come. SQLite takes a damaged or cut write-ahead log for the torn end of a crash, so only a
 * record outside it can tell that confirmed writes are missing (ADR 42).
 *
 * It is written after a commit and not synced, so it can lag behind the log, but never lead it.
 */
export class ReachFile {
  private descriptor: number | null = null;
  private readonly record = Buffer.alloc(recordBytes);
  private readonly view = new DataView(this.record.buffer);
  private readonly fields = this.record.subarray(fieldAt.currentTerm);
  /** The one that {@link record} names. */
  private owner: Owner | null = null;

  constructor(private readonly path: string) {}

  /** Null if the file is missing or fails its checksum, as it may after a power cut. */
  read(): LogReach | null {
    const record = existsSync(this.path) ? readFileSync(this.path) : null;
    if (
      record?.length !== recordBytes ||
      record.readUInt32LE(fieldAt.checksum) !== crc32(record.subarray(fieldAt.currentTerm))
    ) {
      return null;
    }
    return {
      ...(JSON.parse(record.toString('utf8', fieldAt.owner)) as Owner),
      currentTerm: record.readDoubleLE(fieldAt.currentTerm),
      lastTerm: record.readDoubleLE(fieldAt.lastTerm),
      lastIndex: record.readDoubleLE(fieldAt.lastIndex),
      hasVoted: record.readUInt8(fieldAt.hasVoted) === 1,
    };
  }

  /** On a full disk the file keeps its record. */
  write(reach: LogReach): void {
    this.encode(reach);
    try {
      this.descriptor ??= openSync(this.path, constants.O_WRONLY | constants.O_CREAT, fileMode);
      writeSync(this.descriptor, this.record, 0, recordBytes, 0);
    } catch (error) {
      if (!isFull(toStorageError(error))) {
        throw error;
      }
    }
  }

  sync(): void {
    if (this.descriptor !== null) {
      fsyncSync(this.descriptor);
    }
  }

  remove(): void {
    this.close();
    rmSync(this.path, { force: true });
  }

  close(): void {
    if (this.descriptor !== null) {
      closeSync(this.descriptor);
      this.descriptor = null;
    }
  }

  private encode({ instanceId, clusterId, currentTerm, lastTerm, lastIndex, hasVoted }: LogReach): void {
    const { record, view } = this;
    if (this.owner?.instanceId !== instanceId || this.owner.clusterId !== clusterId) {
      this.owner = { instanceId, clusterId };
      record.write(JSON.stringify(this.owner).padEnd(recordBytes), fieldAt.owner);
    }
    view.setFloat64(fieldAt.currentTerm, currentTerm, true);
    view.setFloat64(fieldAt.lastTerm, lastTerm, true);
    view.setFloat64(fieldAt.lastIndex, lastIndex, true);
    view.setUint8(fieldAt.hasVoted, Number(hasVoted));
    view.setUint32(fieldAt.checksum, crc32(this.fields), true);
  }
}
