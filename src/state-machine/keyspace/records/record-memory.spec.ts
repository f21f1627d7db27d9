import { describe, expect, test } from '@jest/globals';
import { encodeText, textBytes } from '../../../shared/lib/bytes.js';
import { Random } from '../../../shared/lib/random.js';
import { readKeyRecord } from '../../../../test/support/state-machine/read-key-record.js';
import { toOrderedForm } from './key-order.js';
import type { KeyRecord } from './key-record.js';
import { RecordMemory } from './record-memory.js';
import type { RecordAddress } from './record-memory.js';
import { noStamp } from './stamps.js';
import { compareUnits } from '../../tables/sorted-tree.js';
import { kept } from '../../../../test/support/kept.js';

const MIB = 1024 * 1024;
const recordOf = (key: string, value: string, revision = 2 ** 40): KeyRecord => ({
  key,
  value: encodeText(value),
  extra: null,
  createRevision: revision - 1,
  modRevision: revision,
  version: 2,
});

/** A memory with the records that it must have, by slot. */
class Driver {
  readonly memory = new RecordMemory();
  readonly addresses = new Map<number, RecordAddress>();

  /** @returns Bytes that were freed and written. */
  write(slot: number, record: KeyRecord): number {
    const freed = this.delete(slot);
    const head = { keyBytes: textBytes(record.key), slot, hash: { high: -slot, low: slot }, stamp: noStamp };
    this.addresses.set(slot, this.memory.add(record, head));
    return freed + record.value.length;
  }

  /** @returns Bytes that were freed. */
  delete(slot: number): number {
    const old = this.addresses.get(slot);
    this.addresses.delete(slot);
    return old === undefined ? 0 : this.memory.remove(old);
  }

  tidy(bytesMax: number): void {
    this.memory.tidy(bytesMax, {
      holds: (slot, address) => this.addresses.get(slot) === address,
      set: (slot, address) => this.addresses.set(slot, address),
    });
  }

  value(slot: number): string | undefined {
    const address = this.addresses.get(slot);
    return address === undefined ? undefined : kept(this.memory.read(address)).value;
  }
}

test('a stored key compares with any text as its form does', () => {
  const endings = ['', 'a', 'b', 'ab', '\u007f', 'é', 'éa', '\ue000', '\uffff', '\u{1f600}', '\ufeff'];
  const keys = ['k', 'é', 'k'.repeat(95), 'k'.repeat(96), 'k'.repeat(200)].flatMap((start) =>
    endings.map((end) => start + end),
  );
  const forms = ['', ...keys.map(toOrderedForm)];
  const driver = new Driver();
  for (const key of keys) {
    driver.write(0, recordOf(key, '1'));
    const address = driver.addresses.get(0) ?? NaN;
    expect(driver.memory.form(address)).toBe(toOrderedForm(key));
    expect(forms.map((form) => Math.sign(driver.memory.compareForm(address, form)))).toEqual(
      forms.map((form) => compareUnits(toOrderedForm(key), form)),
    );
  }
});

describe('a replaced record', () => {
  const head = { keyBytes: 1, slot: 0, hash: { high: 1, low: 2 }, stamp: noStamp };

  test.each([
    ['"b"', true],
    ['1', true],
    ['"longer"', false],
  ])('is overwritten if it takes the same room: %s', (value, isOverwritten) => {
    const memory = new RecordMemory();
    const address = memory.add(recordOf('k', '"a"'), head);
    const next = memory.add(recordOf('n', '"next"'), head);
    const replaced = memory.replace(address, recordOf('k', value, 9), head);
    expect(replaced === address).toBe(isOverwritten);
    expect(kept(memory.read(replaced))).toMatchObject({ value, modRevision: 9 });
    expect(kept(memory.read(next)).value).toBe('"next"');
    expect(memory.remove(replaced) + memory.remove(next)).toBe(isOverwritten ? 120 : 128);
    expect(memory.liveBytes).toBe(0);
  });

  test('stays for as long as it is frozen', () => {
    const memory = new RecordMemory();
    const address = memory.add(recordOf('k', '"a"'), head);
    const frozen = memory.freeze();
    const second = memory.replace(address, recordOf('k', '"b"'), head);
    expect(kept(readKeyRecord(frozen.record(address), 2 ** 40)).value).toBe('"a"');
    frozen.release();
    expect(memory.replace(second, recordOf('k', '"c"'), head)).toBe(second);
  });
});

describe('a record', () => {
  test.each([
    ['a', '1'],
    ['\u{1f600}é', '"é\u{1f600}\ufeff"'],
    ['\ufeff', '"\ufeff"'],
    ['k'.repeat(1024), `"${'x'.repeat(3 * MIB)}"`],
  ])('comes back as it was (%#)', (key, value) => {
    const driver = new Driver();
    const record = recordOf(key, value);
    driver.write(7, record);
    const address = driver.addresses.get(7) ?? NaN;
    const { createRevision, modRevision, version } = record;
    expect(kept(driver.memory.read(address))).toEqual({ value, createRevision, modRevision, version });
    expect(driver.memory.held(address).hash).toEqual({ high: -7, low: 7 });
    const frozen = driver.memory.freeze().record(address);
    // Jest compares bytes one by one, which takes seconds for some megabytes.
    expect(kept(readKeyRecord(frozen, modRevision))).toEqual(kept(record));
  });
});

describe('garbage', () => {
  test('of writes over few keys is let go without a look at it', () => {
    const driver = new Driver();
    for (let write = 0; write < 20_000; write += 1) {
      driver.write(write % 10, recordOf(`k${write % 10}`, `"${write}"`));
    }
    expect(driver.memory.slabBytes).toBeLessThan(3 * MIB);
    expect(Array.from({ length: 10 }, (_, slot) => driver.value(slot))).toEqual(
      Array.from({ length: 10 }, (_, slot) => `"${19_990 + slot}"`),
    );
  });

  test('stays within a quarter of what is in use, wherever writes and deletions fall', () => {
    const random = new Random(5);
    const driver = new Driver();
    const expected = new Map<number, string>();
    let excessBytes = 0;
    for (let step = 0; step < 200_000; step += 1) {
      const slot = random.between({ from: 0, until: 40_000 });
      let changedBytes: number;
      if (random.chance(0.1)) {
        changedBytes = driver.delete(slot);
        expected.delete(slot);
      } else {
        const value = `"${step}${'x'.repeat(random.between({ from: 0, until: 500 }))}"`;
        changedBytes = driver.write(slot, recordOf(`k${slot}`, value));
        expected.set(slot, value);
      }
      // As many bytes as a map checks after a write.
      driver.tidy(4 * changedBytes);
      excessBytes = Math.max(excessBytes, driver.memory.slabBytes - driver.memory.liveBytes * 1.25);
    }
    expect(excessBytes).toBeLessThan(3 * MIB);
    expect(new Map([...driver.addresses.keys()].map((slot) => [slot, driver.value(slot)]))).toEqual(expected);
  });

  test('of large records goes at once, and they waste no room of small ones', () => {
    const driver = new Driver();
    for (let write = 0; write < 300; write += 1) {
      driver.write(0, recordOf('large', `"${'x'.repeat(1.5 * MIB)}"`));
      driver.write(1 + write, recordOf(`k${write}`, '"small"'));
      driver.tidy(4 * 1.5 * MIB);
      expect(driver.memory.slabBytes).toBeLessThan(3 * MIB);
    }
  });

  test('is all that is looked for: a large record stays where it is while small ones change', () => {
    const driver = new Driver();
    driver.write(0, recordOf('large', `"${'x'.repeat(MIB)}"`));
    const addresses = new Set<number | undefined>();
    for (let write = 0; write < 1_000; write += 1) {
      driver.write(1, recordOf('counter', String(write)));
      driver.tidy(4_096);
      addresses.add(driver.addresses.get(0));
    }
    expect(addresses.size).toBe(1);
  });

  test('goes with the last record', () => {
    const driver = new Driver();
    for (let slot = 0; slot < 30_000; slot += 1) {
      driver.write(slot, recordOf(`k${slot}`, `"${'x'.repeat(200)}"`));
    }
    for (let slot = 0; slot < 30_000; slot += 1) {
      driver.delete(slot);
    }
    expect([driver.memory.liveBytes, driver.memory.slabBytes]).toEqual([0, MIB]);
  });
});

/** Counts the allocations of a megabyte during `work`. */
function megabytesAskedFor(work: () => void): number {
  const { ArrayBuffer: original } = globalThis;
  let count = 0;
  globalThis.ArrayBuffer = new Proxy(original, {
    construct: (target, args: [number]) => {
      count += args[0] === MIB ? 1 : 0;
      return new target(...args);
    },
  });
  try {
    work();
  } finally {
    globalThis.ArrayBuffer = original;
  }
  return count;
}

describe('records that are written over again and again', () => {
  const driver = new Driver();
  const writeOver = (): void => {
    for (let slot = 0; slot < 10_000; slot += 1) {
      driver.write(slot, recordOf(`k${slot}`, `"${'x'.repeat(1000)}"`));
      driver.tidy(4 * 1024);
    }
  };
  writeOver();
  writeOver();

  test('take the memory of those before', () => {
    // Ten megabytes are written, and half as many are moved.
    expect(megabytesAskedFor(writeOver)).toBeLessThan(3);
  });

  test('leave alone what is frozen', () => {
    const frozen = driver.memory.freeze();
    const addresses = new Map(driver.addresses);
    expect(megabytesAskedFor(writeOver)).toBeGreaterThan(5);
    const read = [...addresses.values()].map((address) => readKeyRecord(frozen.record(address), 2 ** 40).key);
    expect(read).toEqual([...addresses.keys()].map((slot) => `k${slot}`));
    expect(megabytesAskedFor(writeOver)).toBeLessThan(3);
  });
});

test('what is frozen reads the same after its records were removed, and is tidied only after its release', () => {
  const driver = new Driver();
  for (let slot = 0; slot < 10_000; slot += 1) {
    driver.write(slot, recordOf(`k${slot}`, `"old ${slot} ${'x'.repeat(200)}"`));
  }
  const frozen = driver.memory.freeze();
  const addresses = new Map(driver.addresses);
  for (let slot = 0; slot < 10_000; slot += 1) {
    if (slot % 3 !== 0) {
      driver.write(slot, recordOf(`k${slot}`, `"new"`));
    }
    driver.tidy(4096);
  }
  const moved = (): unknown[] =>
    [...addresses].filter(([slot, address]) => slot % 3 === 0 && driver.addresses.get(slot) !== address);
  expect(moved()).toEqual([]);
  for (const [slot, address] of addresses) {
    const { key, value } = kept(readKeyRecord(frozen.record(address), 2 ** 40));
    expect([key, value]).toEqual([`k${slot}`, `"old ${slot} ${'x'.repeat(200)}"`]);
  }
  frozen.release();
  driver.tidy(Infinity);
  expect(moved().length).toBeGreaterThan(1_000);
});
