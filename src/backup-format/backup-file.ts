import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ByteWriter } from '../shared/lib/bytes.js';
import { schemaBlock, schemaLevel, tokenBackupLevel, writeLimits, writeToken } from '../state-machine/index.js';
import type { BackupContents, Token } from '../state-machine/index.js';

/*
 * A backup is one stream of bytes:
 *
 *   preamble   8 bytes: the magic, then the format version
 *   blocks     u32 length, then that many bytes; the header, from form 3 on one for each token, from level 6 on the schemas, then keys
 *   end        u32 0, then the SHA-256 of everything before it
 *
 *   header     cluster id text, revision u53, number of keys u53, time of the backup u53 (milliseconds since 1970); from form 2 on the
 *              level u53; from form 3 on whether tokens were required u8, and their number u32; in form 4 the limits of limit-codec.ts
 *   token      see auth-codec.ts
 *   schemas    see schema-codec.ts
 *   keys       in byte order, see key-record.ts; an expiry is in Unix time, or in log time if it is below `unixTimeMsMin` (ADR 5)
 */

/** The year 2001 in Unix time. Log time starts at 0, and would need 31 years to get here. */
export const unixTimeMsMin = 1e12;

/**
 * Versions of the form above: a store at level 0 has the first, any other the second, one with tokens, or of a cluster that requires
 * them, the third, and one with limits of prefixes the fourth. A reader refuses a newer one.
 */
export const backupFormats = { plain: 1, levelled: 2, withTokens: 3, withLimits: 4 } as const;

/** The token that a backup leaves out. */
export { rootTokenId } from '../state-machine/index.js';

/** Higher levels add nothing to keys and schemas. A backup without tokens names this one, so that its programs can read it. */
const backupLevelMax = 7;

/** "RAFTDBB" in ASCII. */
export const backupMagic: readonly number[] = [0x52, 0x41, 0x46, 0x54, 0x44, 0x42, 0x42];
export const preambleBytes = backupMagic.length + 1;
export const lengthBytes = 4;

/** Header of a backup. */
export interface BackupHeader {
  /** Of the cluster that it was made from. */
  readonly clusterId: string;
  /** Of the store when it was made. */
  readonly revision: number;
  readonly keyCount: number;
  /** Of the store when it was made. At most {@link backupLevelMax}, or `tokenBackupLevel` with tokens. */
  readonly level: number;
  /** Milliseconds since 1970 by the clock of the node that made it. */
  readonly createdMs: number;
  /** False also for a backup without tokens from before version 0.9.0. */
  readonly requiresTokens: boolean;
  /** Null if the backup was made without tokens. */
  readonly tokenCount: number | null;
}

export interface BackupTokens {
  readonly areRequired: boolean;
  /** Without the root token. Null if the backup is made without tokens. */
  readonly all: readonly Token[] | null;
}

/** Recognizes a file that age has encrypted by its first {@link preambleBytes}. */
export function ageEncodingOf(start: Uint8Array): 'binary' | 'armored' | null {
  const text = String.fromCharCode(...start.subarray(0, preambleBytes));
  return text === 'age-encr' ? 'binary' : text === '-----BEG' ? 'armored' : null;
}

/** Writes a backup piece by piece. Between two pieces other work of the event loop runs. */
export async function* backupPieces(
  origin: Pick<BackupHeader, 'clusterId' | 'createdMs'>,
  { revision, level, keyCount, blocks, schemas, limits }: BackupContents,
  tokens: BackupTokens = { areRequired: false, all: null },
): AsyncGenerator<Uint8Array, void> {
  const hash = createHash('sha256');
  const pass = (bytes: Uint8Array): Uint8Array => {
    hash.update(bytes);
    return bytes;
  };
  const format = formatOf({ level, limits }, tokens);
  yield pass(Uint8Array.of(...backupMagic, format));
  const header = writeHeader(format, { ...origin, revision, level, keyCount }, tokens);
  if (format >= backupFormats.withLimits) {
    writeLimits(header, limits);
  }
  yield pass(framed(header.finish()));
  for (const token of tokens.all ?? []) {
    const writer = new ByteWriter();
    writeToken(writer, token);
    yield pass(framed(writer.finish()));
    await nextTurn();
  }
  if (level >= schemaLevel) {
    yield pass(framed(schemaBlock(schemas)));
  }
  for (const block of blocks) {
    yield pass(framed(block));
    await nextTurn();
  }
  yield pass(new ByteWriter(lengthBytes).u32(0).finish());
  yield hash.digest();
}

/** The lowest that has room for the contents, so that older programs can read the backup if possible. */
function formatOf({ level, limits }: Pick<BackupContents, 'level' | 'limits'>, tokens: BackupTokens): number {
  if (limits.length > 0) {
    return backupFormats.withLimits;
  }
  if (tokens.all !== null || tokens.areRequired) {
    return backupFormats.withTokens;
  }
  return level > 0 ? backupFormats.levelled : backupFormats.plain;
}

function writeHeader(
  format: number,
  { clusterId, revision, keyCount, createdMs, level }: Omit<BackupHeader, 'requiresTokens' | 'tokenCount'>,
  tokens: BackupTokens,
): ByteWriter {
  const header = new ByteWriter().text(clusterId).u53(revision).u53(keyCount).u53(createdMs);
  if (format >= backupFormats.levelled) {
    header.u53(Math.min(level, tokens.all === null ? backupLevelMax : tokenBackupLevel));
  }
  if (format >= backupFormats.withTokens) {
    header.u8(Number(tokens.areRequired)).u32(tokens.all?.length ?? 0);
  }
  return header;
}

function framed(block: Uint8Array): Uint8Array {
  return new ByteWriter(lengthBytes + block.length).block(block).finish();
}
