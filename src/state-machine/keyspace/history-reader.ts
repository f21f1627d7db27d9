import type { DeletionReason, KeyChange, KeyChanges, RangeRequest, StoredValue } from '../commands/results.js';
import { jsonLength } from '../json/value-json.js';
import { deletionReasonOf, isDeletion, keyAt, kindAt, readChange, revisionAt } from './history/change-format.js';
import type { ChangeAddress, Place } from './history/change-memory.js';
import type { History } from './history/history.js';
import { rangeOf } from './key-view.js';
import { PastView } from './past-view.js';
import { toOrderedForm } from './records/key-order.js';
import { isForGood } from './records/key-record.js';
import type { Authorship } from './records/stamps.js';
import type { VersionedMap } from './records/versioned-map.js';
import type { VersionTable } from './versions/version-table.js';
import { toKeyChange } from './versions/version.js';

interface KeyDeletion extends Pick<KeyChange, 'revision' | 'timeMs' | 'tokenName'> {
  readonly key: string;
}

/** A change as delivered to watchers. Values are views of the store's memory, valid until the next change. */
export class FollowedChange {
  readonly revision: number;
  readonly key: string;

  constructor(
    private readonly historyReader: HistoryReader,
    private readonly history: History,
    private readonly position: Place,
  ) {
    this.revision = revisionAt(position.view, position.offset);
    this.key = keyAt(position, position.offset);
  }

  /** Whether an erase has made the change unknown, or its {@link former} value if that is wanted too. */
  isErased(withFormer: boolean): boolean {
    const oldest = this.history.oldestOf(this.key);
    return withFormer ? this.revision <= oldest : this.revision < oldest;
  }

  /** The value after the change; null if the key was deleted. */
  get stored(): StoredValue | null {
    return isDeletion(kindAt(this.position.bytes, this.position.offset))
      ? null
      : (this.historyReader.at(this.revision).get(this.key) ?? null);
  }

  /** Why the key was deleted; null if it was not. */
  get reason(): DeletionReason | null {
    return deletionReasonOf(kindAt(this.position.bytes, this.position.offset));
  }

  /** The value before the change; null if the key was created. */
  get former(): StoredValue | null {
    return this.history.formerOf(
      readChange(this.position, this.position.offset, { revision: Infinity, level: Infinity }),
    );
  }
}

/** Reads keys at earlier revisions. Callers must first ask `Keyspace.horizonAfter` whether those can be read. */
export class HistoryReader {
  constructor(
    private readonly keys: VersionedMap,
    private readonly history: History,
    private readonly versions: VersionTable,
  ) {}

  at(revision: number): PastView {
    return new PastView(this.keys, this.history, revision);
  }

  /** The newest change of a key, whether that exists or not; 0 if it was dropped. */
  newestOf(key: string): ChangeAddress {
    const form = toOrderedForm(key);
    const slot = this.keys.slotOf(form);
    return slot === undefined ? this.history.deletionOf(form) : this.history.newestOf(slot);
  }

  /** When and by whom an existing key was changed in `revision`; null if neither the history nor its stamp says so. */
  originOf(key: string, revision: number): Authorship | null {
    const { keys, history } = this;
    const slot = keys.slotOf(toOrderedForm(key));
    const newest = slot === undefined ? 0 : history.newestOf(slot);
    const change = newest === 0 ? null : history.read(history.firstAfter(revision - 1, newest));
    return change?.revision === revision ? change : keys.authorshipOf(key, revision);
  }

  /**
   * The changes of a key, including its lasting versions, newest first. Those of an erased key end with the last one before the erase.
   *
   * @param page - `before` selects only changes before that revision; null selects all.
   */
  changes(
    key: string,
    page: { readonly before: number | null; readonly limit: number; readonly bytesMax: number },
  ): KeyChanges {
    const changes: KeyChange[] = [];
    let bytes = 0;
    for (const change of this.changesOf(key, page.before)) {
      bytes += change.stored === null ? 0 : jsonLength(change.stored);
      if (changes.length >= page.limit || (changes.length > 0 && bytes > page.bytesMax)) {
        return { changes, next: changes.at(-1)?.revision ?? null };
      }
      changes.push(change);
    }
    return { changes, next: null };
  }

  /**
   * A page of the permanent keys that were deleted and not created again, unless their last value was erased. Omitted keys count
   * towards the limit, which bounds the work.
   */
  deletions(page: Pick<RangeRequest, 'prefix' | 'after' | 'limit'>): { deletions: KeyDeletion[]; next: string | null } {
    const { history } = this;
    const deletions: KeyDeletion[] = [];
    let visited = 0;
    for (const [, address] of history.deletionsIn(rangeOf(page))) {
      const { key, former, revision, timeMs, tokenName } = history.read(address);
      if (isForGood(former?.extra ?? null) && !history.isFormerErased({ key, revision })) {
        deletions.push({ key, revision, timeMs: history.wallClockOffsets.timeOfDay({ revision, timeMs }), tokenName });
      }
      visited += 1;
      if (visited === page.limit) {
        return { deletions, next: key };
      }
    }
    return { deletions, next: null };
  }

  /** The changes after a revision, oldest first, omitting the first `skipped`. Valid only until the store changes. */
  *changesAfter(revision: number, skipped: number): Generator<FollowedChange, void> {
    for (const position of this.history.changesAfter(revision, skipped)) {
      yield new FollowedChange(this, this.history, position);
    }
  }

  /** Both sources hold the latest changes without a gap, so the history can only add older ones. */
  private *changesOf(key: string, before: number | null): Generator<KeyChange, void> {
    let oldest = before;
    for (const version of this.versions.versionsOf(key, before)) {
      oldest = version.revision;
      yield toKeyChange(version);
    }
    yield* this.changesInHistory(key, oldest);
  }

  private *changesInHistory(key: string, before: number | null): Generator<KeyChange, void> {
    const { history, keys } = this;
    if (before !== null && history.isFormerErased({ key, revision: before })) {
      return;
    }
    let address = this.newestOf(key);
    let stored = keys.get(key) ?? null;
    if (before !== null && address !== 0 && history.revisionOf(address) >= before) {
      address = history.firstAfter(before - 1, address);
      stored = history.formerOf(history.read(address));
      address = history.previousOf(address);
    }
    while (address !== 0) {
      const change = history.read(address);
      const { revision, timeMs, tokenName } = change;
      yield {
        revision,
        stored,
        reason: deletionReasonOf(change.kind),
        timeMs: history.wallClockOffsets.timeOfDay({ revision, timeMs }),
        tokenName,
      };
      if (history.isFormerErased(change)) {
        return;
      }
      stored = history.formerOf(change);
      address = history.previousOf(address);
    }
    if (stored !== null && (before === null || stored.modRevision < before)) {
      yield this.droppedChange(key, stored);
    }
  }

  /** The change that wrote a value, after the history has dropped it. Only the present value has a stamp. */
  private droppedChange(key: string, stored: StoredValue): KeyChange {
    const revision = stored.modRevision;
    const by = this.keys.authorshipOf(key, revision);
    const timeMs = by === null ? null : this.history.wallClockOffsets.timeOfDay({ revision, timeMs: by.timeMs });
    return { revision, stored, reason: null, timeMs, tokenName: by?.tokenName ?? '' };
  }
}
