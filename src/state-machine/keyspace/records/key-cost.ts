import { textBytes } from '../../../shared/lib/bytes.js';
import type { KeyWrite } from '../../commands/transactions.js';
import type { KeyRecord } from './key-record.js';

/*
 * What a key counts towards the quota. These numbers decide the results of commands: changing one needs a new feature level.
 */

/** The record's header, the slot, the links into the history, and the entry in the index. */
const keyOverheadBytes = 200;
/** The entry in the index of leases or of expiry times. Every record with a `RecordExtra` pays it, so a bytes value does too. */
const lifetimeOverheadBytes = 160;
/** A key is stored in its record, and with a lease also on the heap, where it takes up to two bytes per character. */
const keyCopies = 3;

export function keyCost(keyBytes: number, valueBytes: number, hasExtra: boolean): number {
  return keyCopies * keyBytes + valueBytes + keyOverheadBytes + (hasExtra ? lifetimeOverheadBytes : 0);
}

/** Whether a write makes a record with a `RecordExtra`. */
export function writesExtra({ lifetime, isBytes }: Pick<KeyWrite, 'lifetime' | 'isBytes'>): boolean {
  return lifetime !== undefined || isBytes === true;
}

/** The cost of the key that a write leaves. */
export function writtenCost(write: KeyWrite): number {
  return keyCost(textBytes(write.key), write.value.length, writesExtra(write));
}

/** The cost of a record that is about to be written. */
export function recordCost({ key, value, extra }: Pick<KeyRecord, 'key' | 'value' | 'extra'>): number {
  return keyCost(textBytes(key), value.length, extra !== null);
}
