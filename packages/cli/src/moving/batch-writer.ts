import { hasCode } from '../../../client/src/index.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { rawJson } from '../../../client/src/exact-json.js';
import type { Entry, Skipped } from './read-entries.js';

const batchKeysMax = 500;
const batchCharactersMax = 500_000;

/** Writes entries in order, many to a request. Of two entries with the same key, the later one wins. */
export class BatchWriter {
  written = 0;
  /** The entries that the cluster refused for their size. */
  readonly refused: Skipped[] = [];
  private readonly batch = new Map<string, unknown>();
  private characters = 0;

  constructor(
    private readonly client: RaftdbClient,
    private readonly signal: AbortSignal,
  ) {}

  async add({ key, json }: Entry): Promise<void> {
    const length = key.length + json.length;
    if (this.batch.size === batchKeysMax || this.characters + length > batchCharactersMax) {
      await this.flush();
    }
    this.batch.set(key, rawJson(json));
    this.characters += length;
  }

  async flush(): Promise<void> {
    await this.write([...this.batch]);
    this.batch.clear();
    this.characters = 0;
  }

  /** Size limits are settings of the cluster, so a refused batch is halved until the cause is found. */
  private async write(entries: readonly (readonly [string, unknown])[]): Promise<void> {
    const [first] = entries;
    if (first === undefined) {
      return;
    }
    try {
      await this.client.putMany(entries, { signal: this.signal });
      this.written += entries.length;
    } catch (error) {
      if (!hasCode(error, 'VALUE_TOO_LARGE', 'BODY_TOO_LARGE')) {
        throw error;
      }
      if (entries.length === 1) {
        this.refused.push({ key: first[0], why: error.message });
        return;
      }
      const middle = Math.ceil(entries.length / 2);
      await this.write(entries.slice(0, middle));
      await this.write(entries.slice(middle));
    }
  }
}
