import { expect, test } from '@jest/globals';
import { SlotLinks } from './slot-links.js';

test('each slot has its own links, also at the ends of pages, and none at first', () => {
  const links = new SlotLinks();
  const slots = Array.from({ length: 18 }, (_, bits) => [4 * 2 ** bits - 1, 4 * 2 ** bits, 6 * 2 ** bits]).flat();
  for (const slot of [0, ...slots]) {
    expect([links.address(slot), links.links(slot)]).toEqual([0, { milestone: 0, count: 0 }]);
    links.set(slot, 2 ** 40 + slot, { milestone: slot + 1, count: slot + 2 });
  }
  for (const slot of [0, ...slots]) {
    expect([links.address(slot), links.links(slot)]).toEqual([
      2 ** 40 + slot,
      { milestone: slot + 1, count: slot + 2 },
    ]);
  }
});
