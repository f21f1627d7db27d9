import { keyOf } from '../load/workloads.js';

const BATCH_BYTES_MAX = 512 * 1024;
const BATCH_KEYS_MAX = 2000;

/** Of all keys that `keyOf` makes. */
export const PREFIX = 'bench-';

export interface Item {
  readonly key: string;
  readonly value: string;
}

/** What a cluster has acknowledged. Keys are written in numbered batches, and a value follows from key and generation. */
export class KnownData {
  /** The last acknowledged generation of each batch. */
  readonly generations = new Map<number, number>();
  private readonly batchKeys: number;

  /** @param valueBytes - Length of each value as JSON. */
  constructor(private readonly valueBytes: number) {
    this.batchKeys = Math.max(1, Math.min(BATCH_KEYS_MAX, Math.floor(BATCH_BYTES_MAX / valueBytes)));
  }

  get keyCount(): number {
    return this.generations.size * this.batchKeys;
  }

  get valuesMib(): number {
    return (this.keyCount * this.valueBytes) / 2 ** 20;
  }

  /** The body of `POST /key` that writes a batch. */
  bodyOf(batch: number, generation: number): string {
    const members = Array.from({ length: this.batchKeys }, (_, place) => {
      const number = batch * this.batchKeys + place;
      return `"${keyOf(number)}":"${this.valueAt(number, generation)}"`;
    });
    return `{${members.join(',')}}`;
  }

  /** @throws Error unless the pages hold exactly the acknowledged keys and values, in order. */
  async verify(pages: AsyncIterable<readonly Item[]> | Iterable<readonly Item[]>): Promise<void> {
    let [count, previous] = [0, -1];
    for await (const items of pages) {
      for (const { key, value } of items) {
        const number = Number(key.slice(PREFIX.length));
        const generation = this.generations.get(Math.floor(number / this.batchKeys));
        if (number <= previous || generation === undefined || value !== this.valueAt(number, generation)) {
          throw new Error(`${key} is not as it was acknowledged: ${value.slice(0, 20)}`);
        }
        previous = number;
      }
      count += items.length;
    }
    this.verifyCount(count, 'the list');
  }

  verifyCount(count: number, source: string): void {
    if (count !== this.keyCount) {
      throw new Error(`${source} has ${count} keys, but ${this.keyCount} were acknowledged`);
    }
  }

  private valueAt(number: number, generation: number): string {
    return `${generation}:${number}`.padEnd(this.valueBytes - 2, '.').slice(0, this.valueBytes - 2);
  }
}
