import { crc32 } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { at } from '../../shared/lib/assert.js';
import { equalBytes } from '../../shared/lib/bytes.js';
import type { Entry } from '../../raft/index.js';
import { decodeBatch, encodeBatches, openBatch, sealBatch } from './batch-codec.js';
import { cipherOf, plaintext } from './row-cipher.js';

function entriesOf(sizes: readonly number[], first = 1): Entry[] {
  return sizes.map((size, place) => ({
    index: first + place,
    term: 1 + Math.floor(place / 2),
    kind: 'command',
    timeMs: place,
    proposal: { origin: 'i/1', sequence: place + 1 },
    data: new Uint8Array(size).fill(place),
  }));
}

/** Jest compares megabytes one by one. */
const withoutData = (entry: Entry) => ({ ...entry, data: null });

const MIB = 1024 * 1024;

describe('a batch', () => {
  it('holds entries up to a mebibyte, or a single larger one', () => {
    const entries = entriesOf([10, 400_000, 600_000, 200_000, 3 * MIB, 10, 10], 7);
    const batches = encodeBatches(entries);

    expect(batches.map(({ firstIndex, lastIndex, lastTerm }) => [firstIndex, lastIndex, lastTerm])).toEqual([
      [7, 9, 2],
      [10, 10, 2],
      [11, 11, 3],
      [12, 13, 4],
    ]);
    const decoded = batches.flatMap(decodeBatch);
    expect(decoded.every((entry, place) => equalBytes(entry.data, at(entries, place).data))).toBe(true);
    expect(decoded.map(withoutData)).toEqual(entries.map(withoutData));
    expect(encodeBatches([])).toEqual([]);
  });

  it('owns exactly its bytes, which cross to a worker as they are', () => {
    const batch = at(encodeBatches(entriesOf([10, 10])), 0);

    expect(batch.payload.buffer.byteLength).toBe(batch.payload.length);
  });

  it('keeps no checksum of its plaintext when it is encrypted', () => {
    const cipher = cipherOf('ab'.repeat(32));
    const batch = at(encodeBatches(entriesOf([20, 20])), 0);
    const sealed = sealBatch(cipher, batch);

    expect(sealed.checksum).toBe(crc32(sealed.payload));
    expect(openBatch(cipher, sealed)).toEqual(batch);
    expect(() => openBatch(cipher, { ...sealed, firstIndex: 2 })).toThrow('was altered');
  });

  it('is damaged when any bit differs', () => {
    const batch = at(encodeBatches(entriesOf([20, 20])), 0);
    const payload = batch.payload.slice();
    payload[30] = (payload[30] ?? 0) ^ 1;

    expect(() => openBatch(plaintext, { ...batch, payload })).toThrow('do not match their checksum');
  });

  it('is damaged when it holds other entries than it claims', () => {
    const batch = at(encodeBatches(entriesOf([20, 20])), 0);

    expect(() => decodeBatch({ ...batch, firstIndex: 2 })).toThrow('wrong indexes or terms');
    expect(() => decodeBatch({ ...batch, lastIndex: 3 })).toThrow('wrong indexes or terms');
    expect(() => decodeBatch({ ...batch, lastTerm: 2 })).toThrow('wrong indexes or terms');
    expect(() => decodeBatch({ ...batch, payload: batch.payload.subarray(0, 40) })).toThrow('cannot be read');
  });
});
