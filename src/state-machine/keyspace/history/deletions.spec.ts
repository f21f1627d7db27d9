import { expect, test } from '@jest/globals';
import { Random } from '../../../shared/lib/random.js';
import { Deletions } from './deletions.js';

test('has the newest deletion of each key as long as the history has it', () => {
  const random = new Random(5);
  let oldest = 1;
  const deletions = new Deletions((address) => address >= oldest);
  const expected = new Map<string, number>();
  let address = 0;
  const taken: [number, number][] = [];
  for (let step = 0; step < 3000; step += 1) {
    const form = `k${random.between({ from: 0, until: 2000 })}`;
    if (random.chance(0.01)) {
      // As a deletion by prefix does it.
      for (let place = 1000; place < 1800; place += 1) {
        address += 1;
        deletions.set(`k${place}`, address);
        expected.set(`k${place}`, address);
      }
    } else if (random.chance(0.5)) {
      taken.push([deletions.take(form), expected.get(form) ?? 0]);
      expected.delete(form);
    } else {
      address += 1;
      deletions.set(form, address);
      expected.set(form, address);
    }
    oldest = Math.max(1, address - 1000);
    expected.forEach((each, key) => each < oldest && expected.delete(key));
    deletions.tidy();
  }
  expect(taken.map(([found]) => found)).toEqual(taken.map(([, wanted]) => wanted));
  const known = [...expected].filter(([form]) => form >= 'k1').sort(([a], [b]) => (a < b ? -1 : 1));
  expect([...deletions.within({ from: 'k1', until: null })]).toEqual(known);
  expect(known.length).toBeGreaterThan(100);
});
