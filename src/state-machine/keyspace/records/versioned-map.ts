import { textBytes } from '../../../shared/lib/bytes.js';
import type { Usage } from '../../commands/limits.js';
import type { LeaseId } from '../../commands/lifetimes.js';
import type { ChangeObserver, FormerRecord } from './change-observer.js';
import { keyCost } from './key-cost.js';
import { KeyIndex } from './key-index.js';
import type { KeyCursor, KeyGroup } from './key-index.js';
import type { KeyLeaf } from './key-leaf.js';
import { prefixRange, toOrderedForm } from './key-order.js';
import type { FormRange } from './key-order.js';
import { KeyLifetimes } from './key-lifetimes.js';
import { LockHolders } from './lock-holders.js';
import type { KeyRecord, RecordExtra, RecordReader } from './key-record.js';
import { RecordCollector } from './record-collector.js';
import { RecordMemory } from './record-memory.js';
import type { FrozenRecords, RecordAddress } from './record-memory.js';
import type { StoredValue } from '../../commands/results.js';
import { RunningTotals } from './running-totals.js';
import { SlotTable } from './slot-table.js';
import { recordBytes } from './record-slab.js';
import type { HeldRecord, RecordHead, RecordSummary, Slot } from './record-slab.js';
import { aligned } from './slab-addresses.js';
import { hashReadRecord, hashRecord } from './record-hash.js';
import { noStamp, Stamps } from './stamps.js';
import type { Authorship, FrozenAuthors, Stamp } from './stamps.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/** Keys or whole leaves that one step of a count visits. */
const groupsPerStep = 256;

/** The keys of a map at one moment. */
export interface FrozenKeys {
  readonly keyCount: number;
  /** The records in the format of key-record.ts, in byte order of the keys, as views of memory that never changes. */
  records(): Generator<Uint8Array>;
  /** Where {@link memory} has the same records, with their stamps. */
  addresses(): Generator<RecordAddress>;
  readonly memory: Omit<FrozenRecords, 'release'>;
  readonly authors: FrozenAuthors;
  /** See `FrozenRecords.release`. */
  readonly release: () => void;
}

interface Write extends Pick<KeyRecord, 'key' | 'value' | 'extra'> {
  /** Without it the record has no stamp. */
  readonly by?: Authorship | undefined;
}

/**
 * The keys with their values and revisions, in byte order of the keys.
 *
 * The index finds the slot of a key, and the slot has the address of the record, in memory outside the JavaScript heap.
 * So the garbage collector visits no object per key, and overwriting a value changes at most one number.
 *
 * Freezing copies no keys or values. The checksum and the size are updated with each change.
 *
 * Deleting a prefix unlinks its keys at once. Their records are reclaimed in steps, which no result depends on.
 */
export class VersionedMap {
  private readonly index = new KeyIndex({
    summary: (slot) => this.memory.summary(this.slots.get(slot)),
    form: (slot) => this.formOf(slot),
    compare: (slot, form) => this.memory.compareForm(this.slots.get(slot), form),
  });
  private readonly slots = new SlotTable();
  private readonly memory = new RecordMemory();
  observer: ChangeObserver | null = null;
  /** The keys that have leases. */
  readonly lifetimes: KeyLifetimes = new KeyLifetimes({
    formOf: (slot) => this.formOf(slot),
    slotOf: (form) => this.slotOf(form),
    isStale: (slot) => this.garbage.hasUnlinked && this.slotOf(this.formOf(slot)) !== slot,
  });
  /** The keys that hold locks. */
  readonly holders = new LockHolders();
  private readonly garbage: RecordCollector;

  /** @param stamps - Must be empty. */
  constructor(readonly stamps: Stamps = new Stamps()) {
    this.garbage = new RecordCollector(this.memory, this.slots, { lifetimes: this.lifetimes, stamps });
  }

  freeze(): FrozenKeys {
    const leaves = this.index.freeze();
    const slots = this.slots.freeze();
    const memory = this.memory.freeze();
    return {
      keyCount: this.keyCount,
      release: memory.release,
      memory,
      authors: this.stamps.freeze(),
      *records() {
        for (const address of this.addresses()) {
          yield memory.record(address);
        }
      },
      *addresses() {
        for (const leaf of leaves) {
          for (const slot of leaf) {
            yield slots.get(slot);
          }
        }
      },
    };
  }

  get keyCount(): number {
    return this.index.totals.count;
  }

  /** What all keys count towards the quota. */
  get usedBytes(): number {
    return this.index.totals.cost;
  }

  /** What a key counts towards the quota; 0 if there is no such key. */
  costOf(key: string): number {
    const address = this.addressOf(key);
    return address === undefined ? 0 : this.memory.cost(address);
  }

  /** What the keys with a prefix count towards the quota. */
  prefixBytes(prefix: string): number {
    return this.index.totalsOf(toOrderedForm(prefix)).cost;
  }

  /** Undefined unless {@link trackPrefixes} has named it. */
  runningTotal(prefix: string): Usage | undefined {
    return this.index.running.get(toOrderedForm(prefix));
  }

  /** The steps after which exactly these prefixes have a running total. They count only new ones. No write may come between them. */
  *trackPrefixes(prefixes: readonly string[]): Generator<void, void> {
    const { index } = this;
    const [forms, former] = [prefixes.map(toOrderedForm), index.running];
    index.running = new RunningTotals(forms, former);
    let visited = 0;
    for (const total of forms.flatMap((form) => (former.get(form) ? [] : (index.running.get(form) ?? [])))) {
      for (const { keys, bytes } of index.groups(prefixRange(total.prefix), () => true)) {
        total.keys += keys;
        total.bytes += bytes;
        visited += 1;
        if (visited % groupsPerStep === 0) {
          yield;
        }
      }
    }
  }

  /** See {@link KeyIndex.groups}. */
  groupsIn(range: FormRange, isUniform: (first: string, last: string) => boolean): Iterable<KeyGroup> {
    return this.index.groups(range, isUniform);
  }

  /** Memory of the slabs that hold the records, with the garbage in them, in bytes. */
  get slabBytes(): number {
    return this.memory.slabBytes;
  }

  /** Covers all keys with their values, revisions and stamps. */
  get checksum(): Hash64 {
    return this.index.totals.sum.value();
  }

  /** When the next key expires, in milliseconds of the log; Infinity if none does. */
  get nextExpiryMs(): number {
    return this.index.nextExpiryMs;
  }

  /** The value is a view, valid until the next change. */
  get(key: string): StoredValue | undefined {
    const address = this.addressOf(key);
    return address === undefined ? undefined : this.memory.read(address);
  }

  /** What the key has besides its value; null if that is nothing, or if there is no such key. */
  extraOf(key: string): RecordExtra | null {
    const address = this.addressOf(key);
    return address === undefined ? null : this.memory.extra(address);
  }

  modRevision(key: string): number | null {
    const address = this.addressOf(key);
    return address === undefined ? null : this.memory.modRevision(address);
  }

  /** Who wrote the present value of a key in `revision`, and when. Null if it is of another revision, or has no stamp. */
  authorshipOf(key: string, revision: number): Authorship | null {
    const address = this.addressOf(key);
    const isPresent = address !== undefined && this.memory.modRevision(address) === revision;
    return isPresent ? this.stamps.read(this.memory.stamp(address)) : null;
  }

  /** Writes a JSON text that stays for good. See {@link write}. */
  put(key: string, value: Uint8Array, revision: number): void {
    this.write({ key, value, extra: null }, revision);
  }

  /**
   * Writes a value at `revision`, which must be above the revisions of all earlier commands. The map copies it. What the key has
   * besides takes the place of what it had before.
   *
   * @param isNew - The key counts as created now: so each key changes once in a revision, also one that ends and begins again.
   */
  write({ key, value, extra, by }: Write, revision: number, isNew = false): void {
    const stamp = by === undefined ? noStamp : this.addStamp(by);
    const cursor = this.index.find(toOrderedForm(key));
    const { form, slot } = cursor;
    if (slot === undefined) {
      this.add(cursor, { key, value, extra, createRevision: revision, modRevision: revision, version: 1 }, stamp);
      this.garbage.trackChange(key.length + value.length, revision);
      return;
    }
    const old = this.slots.get(slot);
    const before = this.memory.held(old);
    this.observer?.onReplaced(slot, this.asFormer(before));
    this.stamps.release(before.stamp);
    const createRevision = isNew ? revision : before.createRevision;
    const version = isNew ? 1 : before.version + 1;
    this.forgetExtra(form, slot, before.extra);
    const record = { key, value, extra, createRevision, modRevision: revision, version };
    const hash = this.stamps.toggleIn(hashRecord(form, record), stamp);
    const after = this.store(form, record, { slot, hash, stamp, replaced: old });
    this.index.replace(cursor, { before, after });
    this.garbage.trackChange(before.bytes + value.length, revision);
  }

  /**
   * Adds a stored key with its revisions.
   *
   * @returns False if the key does not come after all keys of the map. Nothing is added then.
   * @throws MalformedBytesError if the value is not UTF-8. Nothing is added then.
   */
  append(record: KeyRecord): boolean {
    const cursor = this.index.findEnd(toOrderedForm(record.key));
    if (cursor !== null) {
      this.add(cursor, record, noStamp);
    }
    return cursor !== null;
  }

  /** Like {@link append} for the record that a reader has just read. Its bytes are copied as they are. {@link stamps} must count its stamp. */
  appendRead(record: RecordReader, stamp: Stamp = noStamp): boolean {
    const form = toOrderedForm(record.key);
    const cursor = this.index.findEnd(form);
    if (cursor === null) {
      return false;
    }
    const hash = this.stamps.toggleIn(hashReadRecord(form, record), stamp);
    const slot = this.slots.add();
    this.trackExtra(form, slot, record.extra);
    this.slots.set(slot, this.memory.addRead(record, { slot, hash, stamp }));
    this.index.insert(cursor, slot, this.memory.summary(this.slots.get(slot)));
    return true;
  }

  /** @returns Whether the key existed. */
  delete(key: string): boolean {
    return this.deleteForms([toOrderedForm(key)]) > 0;
  }

  /** Deletes keys by their forms. @returns The number of those that existed. */
  deleteForms(forms: readonly string[]): number {
    const { count, bytes } = this.index.totals;
    for (const form of forms) {
      const cursor = this.index.find(form);
      if (cursor.slot !== undefined) {
        const address = this.slots.get(cursor.slot);
        const record = this.memory.held(address);
        this.observer?.onDeleted(cursor.slot, this.asFormer(record), form);
        this.stamps.release(record.stamp);
        this.forgetExtra(form, cursor.slot, record.extra);
        this.index.remove(cursor, record);
        this.memory.remove(address);
        this.slots.free(cursor.slot);
      }
    }
    if (this.keyCount < count) {
      this.garbage.trackChange(bytes - this.index.totals.bytes);
    }
    return count - this.keyCount;
  }

  /** The forms of the keys that have expired at `nowMs`, the earliest first. */
  expiredForms(nowMs: number, countMax: number): readonly string[] {
    return this.index.expired(nowMs, countMax);
  }

  /**
   * The steps that delete a prefix. The map must not be read or written between them. They visit only the keys that the observer
   * records, and leaves with lock holders.
   */
  *prefixDeletion(prefix: string): Generator<void, void> {
    const { totals } = this.index;
    const { count, bytes } = totals;
    const leaves = this.index.removePrefix(toOrderedForm(prefix));
    const deleted = { count: count - totals.count, bytes: bytes - totals.bytes };
    const observer = deleted.count > 0 && this.observer?.admitDeletions(deleted) === true ? this.observer : null;
    for (const leaf of leaves) {
      if (observer !== null || leaf.totals.holderCount > 0) {
        this.reportDeleted(leaf, observer);
        yield;
      }
      this.garbage.addUnlinked(leaf);
    }
    this.garbage.trackChange(deleted.bytes);
  }

  /** Takes one short step in returning the memory of deleted keys. Invalidates views. @returns Whether there is more to do. */
  reclaim(isTight = false): boolean {
    return (this.garbage.hasUnlinked && this.garbage.step()) || this.memory.reclaim(this.slots, isTight);
  }

  /** Takes constant time, except while the keys of a deleted prefix are being reclaimed. */
  leaseKeyCount(lease: LeaseId): number {
    return this.garbage.hasUnlinked
      ? [...this.lifetimes.inInsertionOrder(lease)].length
      : this.lifetimes.entryCount(lease);
  }

  /** How many keys {@link leaseKeyCount} would look up now. */
  leaseKeyLookups(lease: LeaseId): number {
    return this.garbage.hasUnlinked ? this.lifetimes.entryCount(lease) : 0;
  }

  count(prefix: string): number {
    return this.countIn(prefixRange(toOrderedForm(prefix)));
  }

  countIn(range: FormRange): number {
    return this.index.count(range);
  }

  /** The forms in a range, with their slots. Valid until a key is added or removed. */
  slotsIn(range: FormRange): IterableIterator<[form: string, slot: Slot]> {
    return this.index.entries(range);
  }

  slotOf(form: string): Slot | undefined {
    return this.index.slotOf(form);
  }

  /** The value is a view, valid until the next change. */
  readSlot(slot: Slot): StoredValue {
    return this.memory.read(this.slots.get(slot));
  }

  /** Like {@link extraOf}, without a search. */
  extraOfSlot(slot: Slot): RecordExtra | null {
    return this.memory.extra(this.slots.get(slot));
  }

  private formOf(slot: Slot): string {
    return this.memory.form(this.slots.get(slot));
  }

  private addressOf(key: string): RecordAddress | undefined {
    const slot = this.slotOf(toOrderedForm(key));
    return slot === undefined ? undefined : this.slots.get(slot);
  }

  /** Nodes differ in which deleted keys they have reclaimed, so those must not decide whether there is room for an author. */
  private addStamp(by: Authorship): Stamp {
    while (this.stamps.isFull && this.garbage.hasUnlinked) {
      this.garbage.step();
    }
    return this.stamps.add(by);
  }

  private asFormer({ encoded, hash, stamp }: HeldRecord): FormerRecord {
    return { encoded, hash: this.stamps.toggleIn(hash, stamp) };
  }

  /** Adds a key that the map does not have. */
  private add(cursor: KeyCursor, record: KeyRecord, stamp: Stamp): void {
    const { form } = cursor;
    const hash = this.stamps.toggleIn(hashRecord(form, record), stamp);
    const slot = this.slots.add();
    this.observer?.onCreated(slot, record.key, form);
    this.index.insert(cursor, slot, this.store(form, record, { slot, hash, stamp }));
  }

  private trackExtra(form: string, slot: Slot, extra: RecordExtra | null): void {
    if (extra !== null) {
      this.lifetimes.add(slot, form, extra);
      this.holders.add(form, extra);
    }
  }

  /** @param replaced - The former record of the key, if it had one. */
  private store(
    form: string,
    record: KeyRecord,
    { slot, hash, stamp, replaced }: RecordHead & { readonly replaced?: RecordAddress },
  ): RecordSummary {
    const { key, extra } = record;
    const keyBytes = textBytes(key);
    this.trackExtra(form, slot, extra);
    const head = { keyBytes, slot, hash, stamp };
    const address =
      replaced === undefined ? this.memory.add(record, head) : this.memory.replace(replaced, record, head);
    if (address !== replaced) {
      this.slots.set(slot, address);
    }
    const cost = keyCost(keyBytes, record.value.length, extra !== null);
    return { bytes: aligned(recordBytes(record, keyBytes)), cost, hash, extra };
  }

  private reportDeleted({ slots }: KeyLeaf, observer: ChangeObserver | null): void {
    for (const slot of slots) {
      const address = this.slots.get(slot);
      const form = this.memory.form(address);
      const record = this.memory.held(address);
      observer?.onDeleted(slot, this.asFormer(record), form);
      if (record.extra !== null) {
        this.holders.delete(form, record.extra);
      }
    }
  }

  /** Takes a record out of the indexes of leases and locks. */
  private forgetExtra(form: string, slot: Slot, extra: RecordExtra | null): void {
    if (extra !== null) {
      this.lifetimes.delete(slot, extra);
      this.holders.delete(form, extra);
    }
  }
}
