import { describe, expect, it } from '@jest/globals';
import { SequenceMap } from './sequence-map.js';
import { Random } from './random.js';

interface Item {
  readonly name: string;
}

describe('Numbered', () => {
  it('counts from one and gives no number twice', () => {
    const items = new SequenceMap<Item>();
    expect([items.add({ name: 'a' }), items.add({ name: 'b' })]).toEqual([1, 2]);
    items.take(1);
    items.take(2);
    expect(items.add({ name: 'c' })).toBe(3);
  });

  it('has nothing under a number that was taken or never given', () => {
    const items = new SequenceMap<Item>();
    const number = items.add({ name: 'a' });
    expect(items.take(number)).toEqual({ name: 'a' });
    expect([items.take(number), items.get(number), items.get(0), items.get(number + 1), items.size]).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
      0,
    ]);
  });

  it('keeps what is not taken however many follow', () => {
    const items = new SequenceMap<Item>();
    const first = items.add({ name: 'first' });
    for (let count = 0; count < 10_000; count += 1) {
      items.take(items.add({ name: 'other' }));
    }
    expect([items.size, items.get(first)]).toEqual([1, { name: 'first' }]);
    expect([...items]).toEqual([[first, { name: 'first' }]]);
    expect([items.take(first), items.size]).toEqual([{ name: 'first' }, 0]);
  });

  it('is a Map to whoever uses it, whatever comes and goes', () => {
    const random = new Random(1);
    const items = new SequenceMap<Item>();
    const expected = new Map<number, Item>();
    let mistakes = 0;
    for (let step = 0; step < 30_000; step += 1) {
      const item = { name: String(step) };
      expected.set(items.add(item), item);
      for (let taken = 0; taken < 2 && expected.size > 1500; taken += 1) {
        const number = random.between({ from: 1, until: step + 2 });
        mistakes += Number(items.take(number) !== expected.get(number));
        expected.delete(number);
      }
    }
    expect([mistakes, items.size]).toEqual([0, expected.size]);
    expect([...items]).toEqual([...expected]);
  });

  it('may be emptied while it is gone through', () => {
    const items = new SequenceMap<Item>();
    for (let count = 0; count < 3000; count += 1) {
      items.add({ name: 'a' });
    }
    let seen = 0;
    for (const [number] of items) {
      items.take(number);
      seen += 1;
    }
    expect([seen, items.size]).toEqual([3000, 0]);
  });

  it('gives all away in their order', () => {
    const items = new SequenceMap<Item>();
    const names = Array.from({ length: 3000 }, (_, place) => ({ name: String(place) }));
    names.forEach((item) => items.add(item));
    expect(items.takeAll()).toEqual(names);
    expect([items.size, items.takeAll()]).toEqual([0, []]);
  });
});
