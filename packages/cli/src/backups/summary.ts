import { BackupReader } from '../../../../src/services/backup/backup-file.js';
import { messageOf } from '../../../client/src/message-of.js';
import type { BackupStore } from './backup-store.js';

/** What retention must know about a backup. */
export type Summary =
  | {
      readonly kind: 'readable';
      readonly clusterId: string;
      readonly revision: number;
      /** Whether a restore would bring back a key. It skips locks and keys with a lease or TTL. */
      readonly hasData: boolean;
    }
  | { readonly kind: 'unreadable'; readonly reason: string };

/** Parses a backup up to its first permanent key. It never throws: a newer node may write a format that is unknown here. */
export class Summarizer {
  private readonly reader = new BackupReader();
  private summary: Summary | null = null;

  get isDone(): boolean {
    return this.summary !== null;
  }

  add(chunk: Uint8Array): void {
    this.summary ??= this.attempt(() => ([...this.reader.add(chunk)].length > 0 ? this.readable(true) : null));
  }

  /** Call it after the last chunk, or once {@link isDone}. */
  finish(): Summary {
    return (this.summary ??= this.attempt(() => {
      this.reader.end();
      return this.readable(false);
    }));
  }

  private readable(hasData: boolean): Summary {
    const { clusterId = '', revision = 0 } = this.reader.header ?? {};
    return { kind: 'readable', clusterId, revision, hasData };
  }

  private attempt<Result>(parse: () => Result): Result | Summary {
    try {
      return parse();
    } catch (error) {
      return unreadable(error);
    }
  }
}

/** Reads only as much of a stored backup as its summary needs. */
export async function summarize(store: BackupStore, name: string): Promise<Summary> {
  const summarizer = new Summarizer();
  try {
    for await (const chunk of store.read(name)) {
      summarizer.add(chunk);
      if (summarizer.isDone) {
        break;
      }
    }
  } catch (error) {
    return unreadable(error);
  }
  return summarizer.finish();
}

function unreadable(error: unknown): Summary {
  return { kind: 'unreadable', reason: messageOf(error) };
}
