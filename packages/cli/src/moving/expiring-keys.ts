import type { Item, Page } from '../../../../src/api/answers.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';

const scanPageKeys = 5000;

interface ScannedPage {
  /** The last key that the page covers; null: it reaches the end. */
  readonly next: string | null;
  /** Its expiring keys, separated by NUL, which no key contains. A set of a million strings would take several times the memory. */
  readonly keys: Buffer;
}

export function expires({ lease, remainingMs }: Item): boolean {
  return lease !== undefined || remainingMs !== undefined;
}

/** A page of the current state. Only such pages show leases and TTLs: those read at a revision do not. */
export function currentPage(client: RaftdbClient, query: Parameters<typeof queryOf>[0]): Promise<Page> {
  return client.request<Page>('GET', `/key${queryOf({ ...query, level: 'consistent' })}`);
}

/** Tells which keys of a listing have a lease or a TTL. Scan first, and start the listing afterwards. */
export class ExpiringKeys {
  private readonly scanned: ScannedPage[] = [];
  /** The scan saw every key that was last written at or before this revision. */
  private scanRevision = Infinity;
  /** The keys of `scanned[0]`. */
  private unpacked: ReadonlySet<string> | null = null;
  private recent: { readonly next: string | null; readonly permanent: ReadonlySet<string> } | null = null;
  private previousKey: string | undefined;

  constructor(
    private readonly client: RaftdbClient,
    private readonly prefix: string,
  ) {}

  async scan(): Promise<void> {
    let after: string | undefined;
    do {
      const { items, next, revision } = await this.keysAfter(after);
      this.scanRevision = Math.min(this.scanRevision, revision);
      const keys = items.filter(expires).map(({ key }) => key);
      this.scanned.push({ next, keys: Buffer.from(keys.join('\0')) });
      after = next ?? undefined;
    } while (after !== undefined);
  }

  /** Call it for each item of the listing, in order. */
  async includes({ key, modRevision }: Item): Promise<boolean> {
    const found = modRevision <= this.scanRevision ? this.wasExpiring(key) : !(await this.isPermanentNow(key));
    this.previousKey = key;
    return found;
  }

  private wasExpiring(key: string): boolean {
    while (isBeyond(key, this.scanned[0]?.next ?? null)) {
      this.scanned.shift();
      this.unpacked = null;
    }
    this.unpacked ??= new Set(this.scanned[0]?.keys.toString().split('\0'));
    return this.unpacked.has(key);
  }

  /** For a key that was written during the scan. If it is already gone it counts as expiring, so that no lock becomes permanent. */
  private async isPermanentNow(key: string): Promise<boolean> {
    let after = this.previousKey;
    while (this.recent === null || isBeyond(key, this.recent.next)) {
      const { items, next } = await this.keysAfter(after);
      this.recent = { next, permanent: new Set(items.filter((item) => !expires(item)).map((item) => item.key)) };
      after = next ?? undefined;
    }
    return this.recent.permanent.has(key);
  }

  private keysAfter(after: string | undefined): Promise<Page> {
    return currentPage(this.client, { prefix: this.prefix, after, keysOnly: true, limit: scanPageKeys });
  }
}

/** Keys are ordered by their UTF-8 bytes. */
function isBeyond(key: string, last: string | null): boolean {
  return last !== null && Buffer.compare(Buffer.from(key), Buffer.from(last)) > 0;
}
