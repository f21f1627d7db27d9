import { Checksum } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { hashEntry } from './idempotency-entry.js';
import type { IdempotencyEntry } from './idempotency-entry.js';
import { IdempotencyTable } from './idempotency-table.js';

/** Keeps only the number and the checksum of the entries that are loaded from a snapshot. */
export class IdempotencyDigest extends IdempotencyTable {
  private readonly digest = new Checksum();
  private appended = 0;

  override get entryCount(): number {
    return this.appended;
  }

  override get checksum(): Hash64 {
    return this.digest.value();
  }

  override append(entry: IdempotencyEntry): boolean {
    this.digest.add(hashEntry(entry));
    this.appended += 1;
    return true;
  }
}
