import { Random } from '../../../src/shared/lib/random.js';
import { times } from './job.js';

/** Sizes only shrink, so that one at a limit of the API stays valid. */
const SHRINK_MAX = 0.04;

export type Entry = readonly [key: string, value: string];

/** Keys with values of about 100 bytes. */
export interface Folder {
  /** Ends with a slash. */
  readonly prefix: string;
  /** In the order of their keys. */
  readonly entries: readonly Entry[];
  readonly last: Entry;
}

/** Keys, values and sizes. The same seed and the same calls give the same inputs. */
export class Inputs {
  private readonly random: Random;

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  about(size: number): number {
    return Math.round(size * (1 - SHRINK_MAX * this.random.fraction()));
  }

  key(name: string): string {
    return `${name}-${this.bytesOf(3).toString('hex')}`;
  }

  /** It needs no escape in JSON, a URL or a command line. */
  text(length: number): string {
    return `v${this.bytes(length / 2).toString('hex')}`;
  }

  bytes(length: number): Buffer {
    return this.bytesOf(this.about(length));
  }

  /** An object whose JSON has about `length` bytes. */
  document(length: number): Record<string, unknown> {
    const field = (): unknown => ({ port: this.about(60_000), host: this.text(60) });
    return Object.fromEntries(times(this.about(length / 100), (index) => [`field${index}`, field()]));
  }

  /** @param count - At least 1. */
  folder(name: string, count: number): Folder {
    const prefix = `${this.key(name)}/`;
    const entryAt = (index: number): Entry => [`${prefix}${String(index).padStart(6, '0')}`, this.text(100)];
    const others = times(this.about(count) - 1, entryAt);
    const last = entryAt(others.length);
    return { prefix, entries: [...others, last], last };
  }

  private bytesOf(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length + 3);
    for (let offset = 0; offset < length; offset += 4) {
      bytes.writeUInt32LE(this.random.uint32(), offset);
    }
    return bytes.subarray(0, length);
  }
}

/** A number as the name of a row has it. */
export function named(count: number): string {
  return count.toLocaleString('en');
}
