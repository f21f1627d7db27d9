import { ageEncodingOf, preambleBytes } from '../../../../../src/backup-format/backup-file.js';
import type { BackupTokens } from '../../../../../src/backup-format/backup-file.js';
import { BackupReader } from '../../../../../src/backup-format/backup-reader.js';
import type { StoredToken } from '../../../../../src/shared/protocol/stored-tokens.js';
import { messageOf } from '../../../../client/src/message-of.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { withByteProgress } from '../../output/progress.js';
import type { Decrypt } from '../age/decrypt.js';
import type { BackupStore, StoredFile } from '../backup-store.js';
import { lookAhead, peek } from '../look-ahead.js';
import type { Replay } from '../look-ahead.js';

/** A backup to restore. It is decrypted while it is read, and never reaches the disk as plaintext. */
export class StoredBackup {
  /** Its path or URL. */
  readonly file: string;
  private decrypt: Decrypt | null = null;
  /** What {@link readTokens} has taken out of a pipe, which cannot be opened again. */
  private begun: Replay | null = null;

  constructor(
    private readonly store: BackupStore,
    private readonly stored: StoredFile,
    private readonly identityFiles: readonly string[] | undefined,
  ) {
    this.file = store.locate(stored.name);
  }

  /** Known once reading has begun. */
  get isEncrypted(): boolean {
    return this.decrypt !== null;
  }

  /**
   * Reads only the start, so the checksum does not cover the result yet.
   *
   * @returns Null for a backup that does not parse: a node may know a newer format.
   */
  async readTokens(): Promise<BackupTokens | null> {
    const all: StoredToken[] = [];
    const reader = new BackupReader({ onToken: (token) => all.push(token) });
    const isComplete = (): boolean => reader.header !== null && all.length === (reader.header.tokenCount ?? 0);
    const replay = await lookAhead(this.plaintext(this.store.read(this.stored.name)), (chunk) => {
      try {
        Array.from(reader.add(chunk));
        return isComplete();
      } catch {
        return true;
      }
    }).catch((error: unknown) => {
      throw this.failure(error);
    });
    if (this.stored.bytes === 0) {
      this.begun = replay;
    } else {
      await replay.close();
    }
    const { header } = reader;
    return header && isComplete()
      ? { areRequired: header.requiresTokens, all: header.tokenCount === null ? null : all }
      : null;
  }

  /** The plaintext, from the beginning each time. @param wasSent - Tells whether a node has already received all of it. */
  async *read(wasSent = (): boolean => false): AsyncGenerator<Uint8Array, void> {
    const { begun, store, stored } = this;
    this.begun = null;
    try {
      yield* begun?.bytes ?? this.plaintext(withByteProgress('restore', store.read(stored.name), stored.bytes));
    } catch (error) {
      throw this.failure(error, wasSent());
    }
  }

  /** Reads all of it. @returns What a restore would bring back and skip. */
  async verify(): Promise<{ readonly keys: number; readonly leftOut: number }> {
    const reader = new BackupReader({ nowMs: Date.now() });
    try {
      await reader.readAll(this.read());
    } catch (error) {
      throw this.failure(error);
    }
    return { keys: reader.keyCount - reader.leftOut, leftOut: reader.leftOut };
  }

  private failure(error: unknown, wasSent = false): CommandFailure {
    const problem = `Cannot read ${this.file}: ${messageOf(error)}`;
    if (wasSent) {
      return new CommandFailure(`${problem}\nThe restore may have happened.`, exitCodes.unclear);
    }
    return error instanceof CommandFailure ? error : new CommandFailure(`${problem}\nNothing was changed.`);
  }

  private async *plaintext(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    const { start, bytes, close } = await peek(source, preambleBytes);
    try {
      const encoding = ageEncodingOf(start);
      yield* encoding === null ? bytes : (this.decrypt ??= await this.loadKeys())(bytes, encoding);
    } finally {
      await close();
    }
  }

  private async loadKeys(): Promise<Decrypt> {
    if (this.identityFiles === undefined) {
      throw new CommandFailure(
        `${this.file} is encrypted. Pass the file with its private key as --identity-file. Nothing was changed.`,
        exitCodes.wrongUse,
      );
    }
    return (await import('../age/decrypt.js')).decryptWith(this.identityFiles);
  }
}
