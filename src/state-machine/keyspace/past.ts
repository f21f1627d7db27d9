import { encodeText } from '../../lib/bytes.js';
import type {
  DeletionReason,
  KeyChange,
  KeyChanges,
  RangeItem,
  RangeRequest,
  RangeResult,
  StoredValue,
} from '../commands/results.js';
import {
  changeKinds,
  deletionReasonOf,
  hasPrefixAt,
  isDeletion,
  keyAt,
  kindAt,
  readChange,
  revisionAt,
} from './history/change-format.js';
import type { Place } from './history/change-memory.js';
import { storedOf } from './history/history.js';
import type { History } from './history/history.js';
import { fromOrderedForm, toOrderedForm } from './records/key-order.js';
import { mergeOrdered } from './merge-ordered.js';
import { pageOf } from './page.js';
import { compareUnits, SortedTree } from '../tables/sorted-tree.js';
import type { VersionedMap } from './records/versioned-map.js';
import { listFolder } from './folder-listing.js';
import type { FolderRequest, FolderResult, FormsFrom } from './folder-listing.js';

/** Keys that one page looks at, whether they existed at its revision or not. This takes about 20 ms. */
const keysPerPageMax = 50_000;

/** A key that did not exist counts once for each this many characters. The bytes of a page limit the others. */
const countedLength = 20;

/** Most changes that a folder listing reads to find the keys that were deleted after its revision. */
const recentChangesMax = 10_000;

/** A change for those who follow all changes. Values are views, valid until the next change. */
export class FollowedChange {
  readonly revision: number;
  readonly key: string;

  constructor(
    private readonly past: Past,
    private readonly place: Place,
  ) {
    this.revision = revisionAt(place.view, place.offset);
    this.key = keyAt(place, place.offset);
  }

  /** What the key has since; null if it was deleted. */
  get stored(): StoredValue | null {
    return isDeletion(kindAt(this.place.bytes, this.place.offset))
      ? null
      : (this.past.get(this.key, this.revision) ?? null);
  }

  /** Why the key was deleted; null if it was not. */
  get reason(): DeletionReason | null {
    return deletionReasonOf(kindAt(this.place.bytes, this.place.offset));
  }

  /** What the key had before; null if it was new. */
  get former(): StoredValue | null {
    return storedOf(readChange(this.place, this.place.offset, { revision: Infinity, level: Infinity }));
  }
}

/** What the keys had at earlier revisions. All revisions must be at least `History.oldest`. */
export class Past {
  constructor(
    private readonly keys: VersionedMap,
    private readonly history: History,
  ) {}

  /** The value is a view, valid until the next change. */
  get(key: string, revision: number): StoredValue | undefined {
    const form = toOrderedForm(key);
    const slot = this.keys.slotOf(form);
    return slot === undefined
      ? this.history.valueAt(revision, this.history.deletionOf(form))
      : this.readSlot(slot, revision);
  }

  /**
   * Like `VersionedMap.range`. A page has fewer items if many other keys are between them; `next` is then a key that may not
   * have existed.
   */
  range(request: RangeRequest, revision: number): RangeResult {
    return pageOf(this.items(request, revision), request);
  }

  /** The keys and folders directly under a prefix. The revision may be the current one at any feature level. */
  folder(request: FolderRequest, revision: number): FolderResult {
    const existing: FormsFrom = (first) => this.keys.slotsFrom(first);
    const sources = [existing, this.deletedAfter(revision, request.prefix)];
    return listFolder({ sources, get: (key) => this.get(key, revision) }, request);
  }

  /** Takes time in proportion to the changes after the revision. */
  count(prefix: string, revision: number): number {
    const prefixBytes = encodeText(prefix);
    let count = this.keys.count(prefix);
    for (const { bytes, view, offset } of this.history.changesAfter(revision)) {
      const kind = kindAt(bytes, offset);
      if (kind !== changeKinds.replaced && hasPrefixAt({ bytes, view }, offset, prefixBytes)) {
        count += kind === changeKinds.created ? -1 : 1;
      }
    }
    return count;
  }

  /** The changes of a key, newest first. @param page - Only changes before this revision; null: all. */
  changes(
    key: string,
    page: { readonly before: number | null; readonly limit: number; readonly bytesMax: number },
  ): KeyChanges {
    const changes: KeyChange[] = [];
    let bytes = 0;
    for (const change of this.changesOf(key, page.before)) {
      bytes += change.stored?.value.length ?? 0;
      if (changes.length >= page.limit || (changes.length > 0 && bytes > page.bytesMax)) {
        return { changes, next: changes.at(-1)?.revision ?? null };
      }
      changes.push(change);
    }
    return { changes, next: null };
  }

  /**
   * The changes after a revision, oldest first, without the first `skipped` ones. They are read only until the store
   * changes.
   */
  *changesAfter(revision: number, skipped: number): Generator<FollowedChange, void> {
    for (const place of this.history.changesAfter(revision, skipped)) {
      yield new FollowedChange(this, place);
    }
  }

  /**
   * At least the keys with a prefix that were deleted after a revision. For a recent one, such as that of a listing's first page, it is
   * exactly those, so that earlier deletions cost nothing.
   */
  private deletedAfter(revision: number, prefix: string): FormsFrom {
    const prefixBytes = encodeText(prefix);
    const deleted = new SortedTree<string, undefined>(undefined, compareUnits);
    let count = 0;
    for (const place of this.history.changesAfter(revision)) {
      count += 1;
      if (count > recentChangesMax) {
        return (first) => this.history.deletionsFrom(first, toOrderedForm(prefix));
      }
      if (isDeletion(kindAt(place.bytes, place.offset)) && hasPrefixAt(place, place.offset, prefixBytes)) {
        deleted.set(toOrderedForm(keyAt(place, place.offset)), undefined);
      }
    }
    return (first) => deleted.entries(first);
  }

  private *changesOf(key: string, before: number | null): Generator<KeyChange, void> {
    const { history, keys } = this;
    const form = toOrderedForm(key);
    const slot = keys.slotOf(form);
    let address = slot === undefined ? history.deletionOf(form) : history.newestOf(slot);
    let stored = slot === undefined ? null : keys.readSlot(slot);
    if (before !== null && address !== 0 && history.revisionOf(address) >= before) {
      address = history.firstAfter(before - 1, address);
      stored = storedOf(history.read(address));
      address = history.previousOf(address);
    }
    while (address !== 0) {
      const change = history.read(address);
      const { revision, timeMs, tokenName } = change;
      yield {
        revision,
        stored,
        reason: deletionReasonOf(change.kind),
        timeMs: history.clock.timeOfDay({ revision, timeMs }),
        tokenName,
      };
      stored = storedOf(change);
      address = history.previousOf(address);
    }
    if (stored !== null && (before === null || stored.modRevision < before)) {
      // The change itself was dropped, but not what it wrote.
      yield { revision: stored.modRevision, stored, reason: null, timeMs: null, tokenName: '' };
    }
  }

  private *items(request: RangeRequest, revision: number): Generator<RangeItem | string, void> {
    const prefix = toOrderedForm(request.prefix);
    const after = toOrderedForm(request.after ?? '');
    const first = this.keys.firstOf(request);
    let keyCount = 0;
    const deletions = this.history.deletionsFrom(first, prefix);
    for (const [form, slot, deletion] of mergeOrdered(this.keys.slotsFrom(first), deletions)) {
      if (!form.startsWith(prefix)) {
        return;
      }
      const key = fromOrderedForm(form);
      const stored = slot === undefined ? this.history.valueAt(revision, deletion ?? 0) : this.readSlot(slot, revision);
      if (form !== after && stored !== undefined) {
        yield { key, ...stored };
      }
      keyCount += stored === undefined ? Math.ceil(form.length / countedLength) : 1;
      if (keyCount >= keysPerPageMax) {
        yield key;
      }
    }
  }

  private readSlot(slot: number, revision: number): StoredValue | undefined {
    const stored = this.keys.readSlot(slot);
    return stored.modRevision <= revision ? stored : this.history.valueAt(revision, this.history.newestOf(slot));
  }
}
