import { encodeText } from '../../shared/lib/bytes.js';
import type { RangeRequest, RangeResult, StoredValue } from '../commands/results.js';
import { compareUnits, SortedTree } from '../tables/sorted-tree.js';
import { listFolder } from './folder-listing.js';
import type { FolderRequest, FolderResult, FormsFrom } from './folder-listing.js';
import { changeKinds, hasPrefixAt, isDeletion, keyAt, kindAt } from './history/change-format.js';
import type { History } from './history/history.js';
import { KeyView } from './key-view.js';
import type { ScannedKey } from './key-view.js';
import { mergeOrdered } from './merge-ordered.js';
import { endOfPrefix, fromOrderedForm, toOrderedForm } from './records/key-order.js';
import type { FormRange } from './records/key-order.js';
import { isForGood } from './records/key-record.js';
import type { Slot } from './records/record-slab.js';
import type { VersionedMap } from './records/versioned-map.js';

/** Most changes that a folder listing reads to find the keys that were deleted after its revision. */
const recentChangesMax = 10_000;

/** The keys at one revision: one that the history covers, or the current one at any feature level. */
export class PastView extends KeyView {
  /** If it is set, a scan adds the keys that an erase has made unknown, and treats them as missing. */
  private erased: string[] | null = null;

  constructor(
    private readonly records: VersionedMap,
    private readonly history: History,
    private readonly revision: number,
  ) {
    super();
  }

  get(key: string): StoredValue | undefined {
    const form = toOrderedForm(key);
    const slot = this.records.slotOf(form);
    return slot === undefined
      ? this.history.valueAt(this.revision, this.history.deletionOf(form))
      : this.readSlot(slot);
  }

  /** Whether a key that exists in this view had a lease or a time to live. */
  isExpiring(key: string): boolean {
    const { records, history, revision } = this;
    const form = toOrderedForm(key);
    const slot = records.slotOf(form);
    if (slot !== undefined && records.readSlot(slot).modRevision <= revision) {
      return !isForGood(records.extraOfSlot(slot));
    }
    const newest = slot === undefined ? history.deletionOf(form) : history.newestOf(slot);
    return !isForGood(history.read(history.firstAfter(revision, newest)).former?.extra ?? null);
  }

  *scan(range: FormRange): Generator<ScannedKey, void> {
    const { records, history, revision } = this;
    for (const [form, slot, deletion] of mergeOrdered(records.slotsIn(range), history.deletionsIn(range))) {
      if (this.erased !== null && revision < history.oldestOf(fromOrderedForm(form))) {
        this.erased.push(fromOrderedForm(form));
        yield [form, undefined];
      } else {
        yield [form, slot === undefined ? history.valueAt(revision, deletion ?? 0) : this.readSlot(slot)];
      }
    }
  }

  /** Like {@link list}, but names the keys of the page that an erase has made unknown. */
  listBesideErased(request: RangeRequest): RangeResult & { readonly erased: readonly string[] } {
    const view = new PastView(this.records, this.history, this.revision);
    view.erased = [];
    const page = view.list(request);
    // The scan has looked ahead for the next item.
    const last = page.next === null ? null : toOrderedForm(page.next);
    return { ...page, erased: view.erased.filter((key) => last === null || toOrderedForm(key) <= last) };
  }

  /** The keys and folders directly under a prefix. */
  folder(request: FolderRequest): FolderResult {
    const until = endOfPrefix(toOrderedForm(request.prefix));
    const existing: FormsFrom = (from) => this.records.slotsIn({ from, until });
    const deleted: FormsFrom =
      this.recentlyDeleted(request.prefix) ??
      ((from): ReturnType<FormsFrom> => this.history.deletionsIn({ from, until }));
    return listFolder({ sources: [existing, deleted], get: (key) => this.get(key) }, request);
  }

  /** The number of keys with a prefix. Takes time in proportion to the changes after the revision. */
  count(prefix: string): number {
    const prefixBytes = encodeText(prefix);
    let count = this.records.count(prefix);
    for (const place of this.history.changesAfter(this.revision)) {
      const kind = kindAt(place.bytes, place.offset);
      if (kind !== changeKinds.replaced && hasPrefixAt(place, place.offset, prefixBytes)) {
        count += kind === changeKinds.created ? -1 : 1;
      }
    }
    return count;
  }

  /**
   * Exactly the keys with a prefix that were deleted after the revision, so that earlier deletions cost the first page of a listing
   * nothing. Null if too many changes have followed.
   */
  private recentlyDeleted(prefix: string): FormsFrom | null {
    const prefixBytes = encodeText(prefix);
    const deleted = new SortedTree<string, undefined>(undefined, compareUnits);
    let count = 0;
    for (const place of this.history.changesAfter(this.revision)) {
      count += 1;
      if (count > recentChangesMax) {
        return null;
      }
      if (isDeletion(kindAt(place.bytes, place.offset)) && hasPrefixAt(place, place.offset, prefixBytes)) {
        deleted.set(toOrderedForm(keyAt(place, place.offset)), undefined);
      }
    }
    return (first) => deleted.entries(first);
  }

  private readSlot(slot: Slot): StoredValue | undefined {
    const stored = this.records.readSlot(slot);
    return stored.modRevision <= this.revision
      ? stored
      : this.history.valueAt(this.revision, this.history.newestOf(slot));
  }
}
