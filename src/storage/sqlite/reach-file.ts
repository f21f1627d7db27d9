import { closeSync, constants, existsSync, fsyncSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { isFull } from '../../consensus/ports/outage.js';
import { toStorageError } from '../errors/classify-error.js';
import type { LogReach } from '../sql/log-reach.js';
import { fileMode } from './data-directory.js';

/** Every record has this size, so that it overwrites the previous one within one sector and needs no new space. */
const recordBytes = 256;

/**
 * A small file that says how far the log has come. SQLite takes a damaged or cut write-ahead log for the torn end of a crash, so only a
 * record outside it can tell that confirmed writes are missing (ADR 42).
 *
 * It is written after a commit and not synced, so it can lag behind the log, but never lead it.
 */
export class ReachFile {
  private descriptor: number | null = null;

  constructor(private readonly path: string) {}

  /** Null if the file is missing or fails its checksum, as it may after a power cut. */
  read(): LogReach | null {
    const text = existsSync(this.path) ? readFileSync(this.path, 'utf8') : '';
    const [checksum, json] = text.trimEnd().split(' ');
    return json !== undefined && checksum === String(crc32(json)) ? (JSON.parse(json) as LogReach) : null;
  }

  /** On a full disk the file keeps its record. */
  write(reach: LogReach): void {
    const json = JSON.stringify(reach);
    try {
      this.descriptor ??= openSync(this.path, constants.O_WRONLY | constants.O_CREAT, fileMode);
      writeSync(this.descriptor, `${crc32(json)} ${json}`.padEnd(recordBytes), 0);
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
}
