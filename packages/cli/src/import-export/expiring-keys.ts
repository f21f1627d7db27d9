import type { Item, Page } from '../../../../src/shared/protocol/answers.js';
import type { RaftdbClient } from '../../../client/src/index.js';

const scanPageKeys = 5000;

/** `unknown`: the listed version of the key was replaced or deleted before any current page showed it. */
export type Lifetime = 'permanent' | 'expiring' | 'unknown';

interface ScannedPage {
  readonly revision: number;
  /** The last key that the page covers; null for the last page. */
  readonly next: string | null;
  /** Its expiring keys, separated by NUL, which no key contains. A set of a million strings would take several times the memory. */
  readonly keys: Buffer;
}

export function lifetimeOf({ lease, remainingMs }: Item): Lifetime {
  return lease === undefined && remainingMs === undefined ? 'permanent' : 'expiring';
}

/** Tells which keys of a listing have a lease or a TTL. Scan first, and start the listing afterwards. */
export class ExpiringKeys {
  private readonly scanned: ScannedPage[] = [];
  /** The keys of `scanned[0]`. */
  private unpacked: ReadonlySet<string> | null = null;
  private recent: { readonly next: string | null; readonly items: ReadonlyMap<string, Item> } | null = null;
  private previousKey: string | undefined;

  constructor(
    private readonly client: RaftdbClient,
    private readonly prefix: string,
  ) {}

  async scan(): Promise<void> {
    let after: string | undefined;
    do {
      const { items, next, revision } = await this.keysAfter(after);
      const keys = items.filter((item) => lifetimeOf(item) === 'expiring').map(({ key }) => key);
      this.scanned.push({ revision, next, keys: Buffer.from(keys.join('\0')) });
      after = next ?? undefined;
    } while (after !== undefined);
  }

  /** Call it for each item of the listing, in order. */
  async classify(item: Item): Promise<Lifetime> {
    const lifetime = this.asScanned(item) ?? (await this.lookUp(item));
    this.previousKey = item.key;
    return lifetime;
  }

  /** Null if the key was written after its page was scanned. */
  private asScanned({ key, modRevision }: Item): Lifetime | null {
    while (isBeyond(key, this.scanned[0]?.next ?? null)) {
      this.scanned.shift();
      this.unpacked = null;
    }
    const [page] = this.scanned;
    if (page === undefined || modRevision > page.revision) {
      return null;
    }
    this.unpacked ??= new Set(page.keys.toString().split('\0'));
    return this.unpacked.has(key) ? 'expiring' : 'permanent';
  }

  /** A key that is permanent now counts as permanent, whatever its version. */
  private async lookUp({ key, modRevision }: Item): Promise<Lifetime> {
    let after = this.previousKey;
    while (this.recent === null || isBeyond(key, this.recent.next)) {
      const { items, next } = await this.keysAfter(after);
      this.recent = { next, items: new Map(items.map((item) => [item.key, item])) };
      after = next ?? undefined;
    }
    const current = this.recent.items.get(key);
    if (current === undefined) {
      return 'unknown';
    }
    const lifetime = lifetimeOf(current);
    return lifetime === 'permanent' || current.modRevision === modRevision ? lifetime : 'unknown';
  }

  /** Only pages of the current state show leases and TTLs: those read at a revision do not. */
  private keysAfter(after: string | undefined): Promise<Page> {
    return this.client.page(this.prefix, { after, keysOnly: true, pageSize: scanPageKeys, level: 'consistent' });
  }
}

/** Keys are ordered by their UTF-8 bytes. */
function isBeyond(key: string, last: string | null): boolean {
  return last !== null && Buffer.compare(Buffer.from(key), Buffer.from(last)) > 0;
}
