import { transactionOperationsMax } from '../../../../src/shared/rules/limits.js';
import { hasCode } from '../../../client/src/index.js';
import type { CallOptions } from '../../../client/src/index.js';
import { rawJson } from '../../../client/src/exact-json.js';
import { foreignText } from './entry.js';
import type { Entry, Origin, Skipped } from './entry.js';

const batchKeysMax = 500;
const batchCharactersMax = 500_000;

/** The client, or a stand-in such as a dry run. */
export interface WriteTarget {
  /** Maximum number of keys per `putMany`, if the target has a lower limit than the client. */
  readonly keysMax?: number;
  put(key: string, value: unknown, options: CallOptions): Promise<unknown>;
  putRaw(key: string, contents: Uint8Array, options: CallOptions): Promise<unknown>;
  putMany(values: readonly (readonly [string, unknown])[], options: CallOptions): Promise<unknown>;
}

/** Writes entries in order, in batches. Of two entries with the same key, the later one wins. */
export class BatchWriter {
  written = 0;
  /** The entries that the cluster refused for their size. */
  readonly refused: Skipped[] = [];
  private readonly batch = new Map<string, Entry>();
  private characters = 0;
  private hasBytes = false;

  constructor(
    private readonly client: WriteTarget,
    private readonly source: Origin,
    private readonly signal: AbortSignal,
  ) {}

  async add(entry: Entry): Promise<void> {
    const isBytes = 'bytes' in entry;
    const length = lengthOf(entry);
    // A batch with bytes is written by a transaction.
    const keysMax = isBytes || this.hasBytes ? transactionOperationsMax : (this.client.keysMax ?? batchKeysMax);
    if (this.batch.size >= keysMax || this.characters + length > batchCharactersMax) {
      await this.flush();
    }
    this.batch.set(entry.key, entry);
    this.characters += length;
    this.hasBytes ||= isBytes;
  }

  async flush(): Promise<void> {
    await this.write([...this.batch.values()]);
    this.batch.clear();
    this.characters = 0;
    this.hasBytes = false;
  }

  /** Size limits are settings of the cluster, so a refused batch is halved until the cause is found. */
  private async write(entries: readonly Entry[]): Promise<void> {
    const [first] = entries;
    if (first === undefined) {
      return;
    }
    try {
      const values = entries.map((entry) => [entry.key, valueOf(entry)] as const);
      await this.client.putMany(values, { signal: this.signal });
      this.written += entries.length;
    } catch (error) {
      if (!hasCode(error, 'VALUE_TOO_LARGE', 'BODY_TOO_LARGE')) {
        throw error;
      } else if (entries.length === 1) {
        await this.writeAlone(first);
      } else {
        const middle = Math.ceil(entries.length / 2);
        await this.write(entries.slice(0, middle));
        await this.write(entries.slice(middle));
      }
    }
  }

  /** Sends the value as the body of its own request, which avoids the overhead of the key, base64 and escapes. */
  private async writeAlone(entry: Entry): Promise<void> {
    const { client, signal } = this;
    const text = foreignText(entry, this.source);
    try {
      await (text === null
        ? client.put(entry.key, valueOf(entry), { signal })
        : client.putRaw(entry.key, text, { signal }));
      this.written += 1;
    } catch (error) {
      if (!hasCode(error, 'VALUE_TOO_LARGE', 'BODY_TOO_LARGE')) {
        throw error;
      }
      this.refused.push({ key: entry.key, why: error.message });
    }
  }
}

/** The approximate length of the entry in a request, in characters. */
export function lengthOf(entry: Entry): number {
  return entry.key.length + ('bytes' in entry ? Math.ceil(entry.bytes.length / 3) * 4 : entry.json.length);
}

export function valueOf(entry: Entry): unknown {
  return 'json' in entry ? rawJson(entry.json) : entry.bytes;
}
