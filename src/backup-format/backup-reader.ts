import { createHash } from 'node:crypto';
import type { Hash } from 'node:crypto';
import { ByteReader, MalformedBytesError, equalBytes } from '../shared/lib/bytes.js';
import { PieceCollector } from '../shared/lib/piece-collector.js';
import {
  backupBlockBytesMax,
  levelMax,
  readLimits,
  readToken,
  RecordReader,
  restorableOf,
  restorableSchemas,
  schemaLevel,
  tokenBackupLevel,
  tokensMax,
} from '../state-machine/index.js';
import type { PrefixLimit, Schema, Token } from '../state-machine/index.js';
import { ageEncodingOf, backupFormats, backupMagic, lengthBytes, preambleBytes, unixTimeMsMin } from './backup-file.js';
import type { BackupHeader } from './backup-file.js';

const digestBytes = 32;

/** How every message begins. */
const refusal = 'the backup cannot be used';

interface ReaderOptions {
  /** The Unix time of the restore. Without it, all keys with a TTL are left out. */
  readonly nowMs?: number;
  readonly onToken?: (token: Token) => void;
  /** A key that had a lease, or whose TTL has ended or is unknown. */
  readonly onLeftOut?: (key: string) => void;
}

/**
 * Reads a backup from pieces that were cut anywhere, and trusts nothing in it. Holds one block at most.
 *
 * Every method throws MalformedBytesError if the backup is damaged or incomplete.
 */
export class BackupReader {
  /** What the keys so far will count towards the quota. */
  usedBytes = 0;
  /** Undefined before they were read, and below `schemaLevel`. */
  schemas: readonly Schema[] | undefined;
  /** Undefined before they were read, and if the backup has none. */
  limits: readonly PrefixLimit[] | undefined;
  private readonly hash: Hash = createHash('sha256');
  private expects: 'preamble' | 'length' | 'block' | 'digest' | 'nothing' = 'preamble';
  private readonly collector = new PieceCollector(new Uint8Array(preambleBytes));
  private version: number = backupFormats.plain;
  private found: BackupHeader | null = null;
  private tokensLeft = 0;
  private keys = 0;
  private leftOutKeys = 0;
  private sum = new Uint8Array(0);

  constructor(private readonly options: ReaderOptions = {}) {}

  /** Null before it was read. */
  get header(): BackupHeader | null {
    return this.found;
  }

  /** Keys so far. */
  get keyCount(): number {
    return this.keys;
  }

  /** Keys so far whose records are left out. */
  get leftOut(): number {
    return this.leftOutKeys;
  }

  /** SHA-256 of the backup, once {@link end} has found it right. */
  get digest(): Uint8Array {
    return this.sum;
  }

  /**
   * Takes the next piece. The generator must be run to its end.
   *
   * @returns The blocks of keys that it completes. Their expiries count from `nowMs`.
   */
  *add(bytes: Uint8Array): Generator<Uint8Array, void> {
    for (const piece of this.collector.add(bytes)) {
      const keys = this.takeOrRefuse(piece);
      if (keys !== null) {
        yield keys;
      }
    }
  }

  /** States that this was all. @returns The header of a backup that is whole. */
  end(): BackupHeader {
    requireThat(this.expects === 'nothing' && this.found !== null, 'its end is missing');
    requireThat(this.keys === this.found.keyCount, `it has ${this.keys} keys, not ${this.found.keyCount}`);
    requireThat(this.tokensLeft === 0, 'a token is missing');
    return this.found;
  }

  /** Reads and verifies a whole backup. @param onKeys - Gets each block of keys, before the checksum is known. */
  async readAll(pieces: AsyncIterable<Uint8Array>, onKeys?: (block: Uint8Array) => void): Promise<void> {
    for await (const piece of pieces) {
      for (const block of this.add(piece)) {
        onKeys?.(block);
      }
    }
    this.end();
  }

  private takeOrRefuse(piece: Uint8Array): Uint8Array | null {
    try {
      return this.take(piece);
    } catch (error) {
      throw error instanceof MalformedBytesError && !error.message.startsWith(refusal)
        ? new MalformedBytesError(`${refusal}: ${error.message}`)
        : error;
    }
  }

  /** @returns The block where `piece` is one of keys. */
  private take(piece: Uint8Array): Uint8Array | null {
    requireThat(this.expects !== 'nothing', 'bytes follow its end');
    if (this.expects === 'digest') {
      this.sum = new Uint8Array(this.hash.digest());
      requireThat(equalBytes(this.sum, piece), 'its checksum does not match');
      this.expect('nothing', 0);
      return null;
    }
    this.hash.update(piece);
    switch (this.expects) {
      case 'preamble':
        this.version = readPreamble(piece);
        this.expect('length', lengthBytes);
        return null;
      case 'length':
        this.takeLength(new ByteReader(piece).u32());
        return null;
      default:
        this.expect('length', lengthBytes);
        return this.takeBlock(piece);
    }
  }

  private takeLength(length: number): void {
    requireThat(length <= backupBlockBytesMax, `a block has ${length} bytes`);
    if (length === 0) {
      this.expect('digest', digestBytes);
    } else {
      this.expect('block', length);
    }
  }

  private takeBlock(block: Uint8Array): Uint8Array | null {
    if (this.found === null) {
      const reader = new ByteReader(block);
      this.found = readHeader(reader, this.version);
      this.limits = this.version >= backupFormats.withLimits ? readLimits(reader) : undefined;
      reader.end();
      this.tokensLeft = this.found.tokenCount ?? 0;
      return null;
    }
    if (this.tokensLeft > 0) {
      const reader = new ByteReader(block);
      const token = readToken(reader);
      reader.end();
      this.options.onToken?.(token);
      this.tokensLeft -= 1;
      return null;
    }
    if (this.found.level >= schemaLevel && this.schemas === undefined) {
      this.schemas = restorableSchemas(block);
      return null;
    }
    const { nowMs = Infinity, onLeftOut } = this.options;
    // A clock that is behind must not lengthen a TTL, nor take a log time for a future one.
    const moment = { nowMs: Math.max(nowMs, this.found.createdMs, unixTimeMsMin), onLeftOut };
    const { records, keyCount, leftOut, usedBytes } = restorableOf(block, this.found, moment);
    this.usedBytes += usedBytes;
    this.keys += keyCount;
    this.leftOutKeys += leftOut;
    return records.length === 0 ? null : records;
  }

  private expect(what: 'length' | 'block' | 'digest' | 'nothing', length: number): void {
    this.expects = what;
    this.collector.expect(new Uint8Array(length));
  }
}

export interface BackupKey {
  readonly key: string;
  readonly value: Uint8Array;
  readonly isBytes: boolean;
  /** The time that it has left; null if it is permanent. */
  readonly ttlMs: number | null;
}

/**
 * The keys of a block, with views of their values.
 *
 * @param block - From a {@link BackupReader}, which has checked it against the revision and the level of the backup.
 */
export function* keysIn(block: Uint8Array): Generator<BackupKey, void> {
  const record = new RecordReader(block, { revision: Infinity, level: Infinity });
  while (!record.isAtEnd) {
    record.next();
    const { key, value, extra } = record;
    yield { key, value, isBytes: extra?.isBytes === true, ttlMs: extra?.expiresMs ?? null };
  }
}

/** @returns The version of the form. */
function readPreamble(preamble: Uint8Array): number {
  requireThat(
    ageEncodingOf(preamble) === null,
    'it is encrypted, so use `raftctl restore --identity-file`, or decrypt it with `age --decrypt --identity`',
  );
  requireThat(
    backupMagic.every((byte, index) => byte === preamble[index]),
    'it is not a raftdb backup',
  );
  const version = preamble[backupMagic.length] ?? 0;
  const { plain, withLimits } = backupFormats;
  requireThat(
    version >= plain && version <= withLimits,
    `it has format ${version}, this program reads up to ${withLimits}`,
  );
  return version;
}

function readHeader(reader: ByteReader, version: number): BackupHeader {
  const header = {
    clusterId: reader.text(),
    revision: reader.u53(),
    keyCount: reader.u53(),
    createdMs: reader.u53(),
    level: version === backupFormats.plain ? 0 : reader.u53(),
  };
  const [requiresTokens, count] = version >= backupFormats.withTokens ? [reader.flag(), reader.u32()] : [false, 0];
  requireThat(header.level <= levelMax, `it is of level ${header.level}, this program reads up to ${levelMax}`);
  requireThat(count <= tokensMax, `it has more than ${tokensMax} tokens`);
  // The level tells a backup of a cluster that has no tokens from one that leaves them out.
  const hasTokens = version >= backupFormats.withTokens && (count > 0 || header.level >= tokenBackupLevel);
  return { ...header, requiresTokens, tokenCount: hasTokens ? count : null };
}

function requireThat(condition: boolean, problem: string): asserts condition {
  if (!condition) {
    throw new MalformedBytesError(`${refusal}: ${problem}`);
  }
}
