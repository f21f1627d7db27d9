import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { counted } from '../../shared/lib/counted.js';
import type { RestoreCommand, RestoreRefusal } from '../../state-machine/index.js';
import type { BackupHeader } from '../../backup-format/backup-file.js';
import { BackupReader } from '../../backup-format/backup-reader.js';

/** A step that leaves the active keys unchanged. */
export type StagingStep = Exclude<RestoreCommand, { step: 'commit' }>;

/** Bytes of keys in one step; a larger block goes alone. Applying them takes a few milliseconds. */
const stepBytes = 256 * 1024;

/** Leaves room for 10^15 later writes: a snapshot with a revision above 2^53 - 1 cannot be loaded. */
const restoredRevisionMax = 8e15;

/**
 * Turns a backup into the commands that restore it, piece by piece. Their expiries are those of a store whose log time is 0 at `nowMs`.
 *
 * Every method throws MalformedBytesError if the backup is damaged or incomplete.
 */
export class RestoreSteps {
  private readonly reader: BackupReader;
  private blocks: Uint8Array[] = [];
  private bytes = 0;
  private chunks = 0;
  private begun = false;

  /**
   * @param id - Names the restore.
   * @param revisions - The revision goes up by `bump`, above the backup's, the store's and `base`.
   * @param nowMs - Unix time.
   */
  constructor(
    private readonly id: string,
    private readonly revisions: { readonly bump: number; readonly storeRevision: number; readonly base: number },
    nowMs: number,
  ) {
    this.reader = new BackupReader({ nowMs });
  }

  /** Keys to restore so far. */
  get keyCount(): number {
    return this.reader.keyCount - this.reader.leftOut;
  }

  /** Keys so far that are not restored. */
  get leftOut(): number {
    return this.reader.leftOut;
  }

  /** What the keys so far will count towards the quota. */
  get usedBytes(): number {
    return this.reader.usedBytes;
  }

  /** Null before it was read. No step restores the tokens that it counts. */
  get header(): BackupHeader | null {
    return this.reader.header;
  }

  /** Whether any step was given out. */
  get hasBegun(): boolean {
    return this.begun;
  }

  /** SHA-256 of the whole backup, once the last step was taken. */
  get digest(): Uint8Array {
    return this.reader.digest;
  }

  /** @returns The steps that a piece completes. */
  *add(piece: Uint8Array): Generator<StagingStep, void> {
    for (const block of this.reader.add(piece)) {
      if (this.bytes > 0 && this.bytes + block.length > stepBytes) {
        yield* this.begin();
        yield this.chunk();
      }
      this.blocks.push(block);
      this.bytes += block.length;
    }
  }

  /** Call it at the end of the backup. @returns The last steps; the very last one activates the keys. */
  *end(): Generator<RestoreCommand, void> {
    this.reader.end();
    yield* this.begin();
    if (this.blocks.length > 0) {
      yield this.chunk();
    }
    yield {
      kind: 'restore',
      id: this.id,
      step: 'commit',
      chunkCount: this.chunks,
      keyCount: this.keyCount,
      schemas: this.reader.schemas,
      limits: this.reader.limits,
    };
  }

  private *begin(): Generator<StagingStep, void> {
    if (!this.begun) {
      const { bump, storeRevision, base } = this.revisions;
      // A higher bump would add the clock to a revision that a lagging node does not know.
      const backupRevision = Math.max(this.reader.header?.revision ?? 0, base);
      if (Math.max(backupRevision, storeRevision) + bump > restoredRevisionMax) {
        throw new MalformedBytesError(
          'the backup cannot be used: its revision is too high for a store, with this bump',
        );
      }
      this.begun = true;
      yield { kind: 'restore', id: this.id, step: 'begin', backupRevision, bump };
    }
  }

  private chunk(): StagingStep {
    const records = Buffer.concat(this.blocks);
    const chunk = this.chunks;
    this.blocks = [];
    this.bytes = 0;
    this.chunks += 1;
    return { kind: 'restore', id: this.id, step: 'chunk', chunk, records };
  }
}

/** For logs: how many keys a restore left out; empty if none. */
export function leftOutText(count: number): string {
  return count === 0
    ? ''
    : `; ${counted(count, 'key')} with a lease or an expired or unknown TTL ${count === 1 ? 'was' : 'were'} left out`;
}

/** Why a step of a restore was refused. The keys stay as they were. */
export const refusalTexts: Readonly<Record<RestoreRefusal, string>> = {
  unknown: 'another restore has begun since, this one made no progress for ten minutes, or other writes took its room',
  outOfOrder: 'the backup cannot be used: a part of it is missing',
  damaged: 'the backup cannot be used: its keys are not in order',
  outrun: 'writes during the restore have used up its bump of the revision, so it needs a higher one',
};
