import type { KeyTotals } from './key-leaf.js';
import type { HeldRecord, Slot } from './record-slab.js';

/** A record that is replaced or deleted, as a view that is valid during the call. Its hash is without the stamp. */
export type FormerRecord = Pick<HeldRecord, 'encoded' | 'hash'>;

/** Is told of each change of a map, before the record of the key changes. */
export interface ChangeObserver {
  /** @param form - That of the key, see key-order.ts. */
  onCreated(slot: Slot, key: string, form: string): void;
  onReplaced(slot: Slot, record: FormerRecord): void;
  /** The slot can belong to another key afterwards. */
  onDeleted(slot: Slot, record: FormerRecord, form: string): void;
  /** Announces the deletion of a prefix. @returns Whether {@link onDeleted} is to be called for its keys. */
  admitDeletions(totals: Pick<KeyTotals, 'count' | 'bytes'>): boolean;
  /** Announces a put of distinct keys, each of which is still reported. */
  expectWrites(count: number, keyBytes: number): void;
}
