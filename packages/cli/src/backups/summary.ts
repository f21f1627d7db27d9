import { isSameCluster } from '../../../../src/shared/rules/cluster-epoch.js';
import { ageEncodingOf, backupMagic } from '../../../../src/backup-format/backup-file.js';
import { BackupReader } from '../../../../src/backup-format/backup-reader.js';
import { messageOf } from '../../../client/src/message-of.js';
import type { Decrypt } from './age/decrypt.js';
import { labelBytesMax, readLabel } from './age/label.js';
import type { Label } from './age/label.js';
import type { BackupStore } from './backup-store.js';
import { peek } from './look-ahead.js';

/** What retention and the guards must know about a backup. */
export type Summary =
  ReadableSummary | { readonly kind: 'unreadable'; readonly cause: UnreadableCause; readonly reason: string };

export interface ReadableSummary extends Label {
  readonly kind: 'readable';
  /** When it was taken, by the clock of its node. A label does not tell. */
  readonly createdMs?: number | undefined;
}

interface SummaryOptions {
  readonly isWhole: boolean;
  /** Without it, only the label of an encrypted backup can be read. */
  readonly decrypt?: Decrypt | undefined;
}

/** `format`: a backup that is damaged or newer than this program. `failed`: any other error of the storage. */
export type UnreadableCause = 'missing' | 'denied' | 'failed' | 'notBackup' | 'format' | 'encrypted';

/** Parses a backup up to its first permanent key. It never throws: a newer node may write a format that is unknown here. */
export class Summarizer {
  private readonly reader = new BackupReader();
  private summary: Summary | null = null;
  /** The first bytes, up to the length of the magic. */
  private readonly start: number[] = [];
  private hasData = false;

  /** @param options - `isWhole`: it parses to the end. */
  constructor(private readonly options = { isWhole: false }) {}

  get isDone(): boolean {
    return this.summary !== null;
  }

  add(chunk: Uint8Array): void {
    this.start.push(...chunk.subarray(0, backupMagic.length - this.start.length));
    this.summary ??= this.attempt(() => {
      this.hasData = [...this.reader.add(chunk)].length > 0 || this.hasData;
      return this.hasData && !this.options.isWhole ? this.readable() : null;
    });
  }

  /** Call it after the last chunk, or once {@link isDone}. */
  finish(): Summary {
    return (this.summary ??= this.attempt(() => {
      this.reader.end();
      return this.readable();
    }));
  }

  private readable(): Summary {
    const { clusterId = '', revision = 0, tokenCount, createdMs } = this.reader.header ?? {};
    return {
      kind: 'readable',
      clusterId,
      revision,
      hasData: this.hasData,
      hasTokens: (tokenCount ?? 0) > 0,
      createdMs,
    };
  }

  private attempt<Result>(parse: () => Result): Result | Summary {
    try {
      return parse();
    } catch (error) {
      const isBackup = backupMagic.every((byte, index) => byte === this.start[index]);
      return { kind: 'unreadable', cause: isBackup ? 'format' : 'notBackup', reason: messageOf(error) };
    }
  }
}

/** Reads only as much of a stored backup as its summary needs. With `isWhole` it reads all, and so finds any damage. */
export async function summarize(
  store: BackupStore,
  name: string,
  options: SummaryOptions = { isWhole: false },
): Promise<Summary> {
  const summarizer = new Summarizer(options);
  try {
    const { start, bytes, close } = await peek(store.read(name), labelBytesMax);
    try {
      const encoding = ageEncodingOf(start);
      const plaintext = encoding === null ? bytes : options.decrypt?.(bytes, encoding);
      if (plaintext === undefined) {
        return summaryOfAgeFile(start, options);
      }
      for await (const chunk of plaintext) {
        summarizer.add(chunk);
        if (summarizer.isDone) {
          break;
        }
      }
    } finally {
      await close();
    }
  } catch (error) {
    return unreadable(error);
  }
  return summarizer.finish();
}

function summaryOfAgeFile(start: Buffer, { isWhole }: SummaryOptions): Summary {
  const label = readLabel(start);
  if (label !== null && !isWhole) {
    return { kind: 'readable', ...label };
  }
  const reason =
    label === null
      ? 'another program has encrypted it'
      : 'it has data, and only its private key could show that it is whole';
  return { kind: 'unreadable', cause: 'encrypted', reason };
}

/** False only if it is certain that the file has no permanent key. */
export function mayHaveData(summary: Summary): boolean {
  return summary.kind === 'readable' ? summary.hasData : summary.cause !== 'missing' && summary.cause !== 'notBackup';
}

/** Whether `old` has data, and writes that `next` lacks: the node of `next` lagged, or the cluster's storage was rolled back. */
export function isBehind(next: ReadableSummary, old: Summary): boolean {
  return (
    old.kind === 'readable' &&
    old.hasData &&
    isSameCluster(next.clusterId, old.clusterId) &&
    next.revision < old.revision
  );
}

/** The summary of a file for which the store threw `error`. */
export function unreadable(error: unknown): Summary {
  return { kind: 'unreadable', cause: causeOf(error), reason: messageOf(error) };
}

/** An error of the S3 client has the SDK's error as its cause. */
function causeOf(error: unknown): UnreadableCause {
  const { code, cause } = error as { code?: string; cause?: { $metadata?: { httpStatusCode?: number } } };
  const status = cause?.$metadata?.httpStatusCode;
  if (code === 'ENOENT' || status === 404) {
    return 'missing';
  }
  return code === 'EACCES' || code === 'EPERM' || status === 403 ? 'denied' : 'failed';
}
