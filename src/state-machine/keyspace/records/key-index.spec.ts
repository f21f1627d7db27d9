import { expect, test } from '@jest/globals';
import { at } from '../../../shared/lib/assert.js';
import { Random } from '../../../shared/lib/random.js';
import { textHash } from '../../../shared/lib/text-hash.js';
import { KeyIndex } from './key-index.js';
import { prefixRange } from './key-order.js';
import { KeyTotals } from './key-leaf.js';
import type { IndexedRecords } from './key-leaf.js';
import type { RecordSummary } from './record-slab.js';
import { compareUnits } from '../../tables/sorted-tree.js';

/** An index beside a plain map of the same keys. */
class Modelled {
  readonly records: RecordSummary[] = [];
  readonly forms: string[] = [];
  readonly slots = new Map<string, number>();
  readonly index: KeyIndex;
  recordsRead = 0;
  comparisons = 0;

  constructor(leafLengthMax?: number) {
    const records: IndexedRecords = {
      summary: (slot) => {
        this.recordsRead += 1;
        return at(this.records, slot);
      },
      form: (slot) => at(this.forms, slot),
      compare: (slot, form) => {
        this.comparisons += 1;
        return compareUnits(at(this.forms, slot), form);
      },
    };
    this.index = new KeyIndex(records, leafLengthMax);
  }

  write(form: string, seed: number): void {
    const extra = { isBytes: false, lease: null, expiresMs: seed % 17, isHolder: seed % 5 === 0 };
    const after = {
      bytes: seed,
      cost: 2 * seed,
      hash: { high: seed, low: ~seed },
      extra: seed % 3 === 0 ? extra : null,
    };
    const cursor = this.index.findEnd(form) ?? this.index.find(form);
    if (cursor.slot === undefined) {
      const slot = this.records.push(after) - 1;
      this.forms.push(form);
      this.slots.set(form, slot);
      this.index.insert(cursor, slot, after);
    } else {
      this.index.replace(cursor, { before: at(this.records, cursor.slot), after });
      this.records[cursor.slot] = after;
    }
  }

  remove(form: string): void {
    const slot = this.slots.get(form);
    if (slot !== undefined) {
      this.index.remove(this.index.find(form), at(this.records, slot));
      this.slots.delete(form);
    }
  }

  entries(prefix = ''): [string, number][] {
    return [...this.slots].filter(([form]) => form.startsWith(prefix)).sort(([a], [b]) => (a < b ? -1 : 1));
  }

  totals(prefix: string): KeyTotals {
    const totals = new KeyTotals();
    for (const [, slot] of this.entries(prefix)) {
      totals.addRecord(at(this.records, slot), 1);
    }
    return totals;
  }

  nextExpiryMs(): number {
    let nextMs = Infinity;
    for (const slot of this.slots.values()) {
      nextMs = Math.min(nextMs, this.records[slot]?.extra?.expiresMs ?? Infinity);
    }
    return nextMs;
  }

  expiries(): { form: string; ms: number }[] {
    return this.entries()
      .map(([form, slot]) => ({ form, ms: this.records[slot]?.extra?.expiresMs ?? Infinity }))
      .sort((left, right) => left.ms - right.ms || 0);
  }
}

test.each([4, 16, 256])('with leaves of %i keys the index agrees with a map, and frozen slots stay', (length) => {
  const random = new Random(length);
  const model = new Modelled(length);
  const { index } = model;
  const randomForm = (): string => random.between({ from: 0, until: 3000 }).toString(4);
  for (let round = 0; round < 60; round += 1) {
    const [frozen, frozenSlots] = [index.freeze(), model.entries().map(([, slot]) => slot)];
    for (let step = 1; step < 300; step += 1) {
      model.write(randomForm(), step);
      model.remove(randomForm());
      expect(index.nextExpiryMs).toBe(model.nextExpiryMs());
    }
    const prefix = randomForm().slice(0, round % 20 === 0 ? 0 : 1 + (round % 4));
    const forms = model.entries(prefix).map(([form]) => form);
    expect([index.count(prefixRange(prefix)), index.totalsOf(prefix)]).toEqual([forms.length, model.totals(prefix)]);
    expect(index.removePrefix(prefix).flatMap((leaf) => leaf.slots.map((slot) => model.forms[slot]))).toEqual(forms);
    forms.forEach((form) => model.slots.delete(form));

    expect(frozen.flat()).toEqual(frozenSlots);
    expect(index.totals).toEqual(model.totals(''));
    expect([...index.entries({ from: prefix, until: null })]).toEqual(
      model.entries().filter(([form]) => form >= prefix),
    );
    expect([...model.slots.keys()].map((form) => index.find(form).slot)).toEqual([...model.slots.values()]);
    expect(
      [index.slotOf(prefix), ...forms.map((form) => index.slotOf(form))].filter((slot) => slot !== undefined),
    ).toEqual([]);
    const due = model.expiries().filter(({ ms }) => ms <= round % 7);
    expect(index.expired(round % 7, round).join()).toBe(
      due
        .slice(0, round)
        .map(({ form }) => form)
        .join(),
    );
    expect(index.nextExpiryMs).toBe(model.nextExpiryMs());
  }
});

test('appended keys fill their leaves, and a prefix of them is counted and removed by reading only its ends', () => {
  const model = new Modelled();
  for (let number = 10_000; number < 40_000; number += 1) {
    model.write(String(number), number);
  }
  expect(model.index.freeze()).toHaveLength(Math.ceil(30_000 / 256));
  model.recordsRead = 0;
  expect([model.index.count(prefixRange('2')), model.recordsRead]).toEqual([10_000, 0]);
  model.index.removePrefix('2');
  expect(model.index.totals.count).toBe(20_000);
  expect(model.recordsRead).toBeLessThanOrEqual(2 * 256);
});

test('keys that were chosen for equal hashes are found by reading only a few records', () => {
  const candidates = Array.from({ length: 100_000 }, (_, number) => `key/${number}`);
  const forms = candidates.filter((form) => textHash(form) >>> 24 === 0).sort();
  const model = new Modelled();
  for (const form of forms.filter((_, place) => place % 10 > 0)) {
    model.write(form, 1);
  }
  for (const form of forms) {
    model.comparisons = 0;
    expect(model.index.slotOf(form)).toBe(model.slots.get(form));
    expect(model.comparisons).toBeLessThanOrEqual(16);
    expect(model.index.find(form).slot).toBe(model.slots.get(form));
  }
});
