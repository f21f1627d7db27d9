import { expect, it } from '@jest/globals';
import { assign } from './assign.js';

const tenants = Array.from({ length: 20 }, (_, index) => `tenant-${index}`);
const membersOf = (ids: string, items = tenants) => Array.from(ids, (id) => ({ id, items }));
const countsOf = (assigned: Map<string, string>) =>
  [...new Set(assigned.values())].map((id) => [...assigned.values()].filter((each) => each === id).length).sort();

it('spreads the items evenly, whatever the order of the members and their items', () => {
  const assigned = assign(membersOf('abc'));
  expect(countsOf(assigned)).toEqual([6, 7, 7]);
  expect(assign(membersOf('cab', tenants.toReversed()))).toEqual(assigned);
});

it('keeps most items in place when a member joins', () => {
  const [before, after] = [assign(membersOf('abcd')), assign(membersOf('abcde'))];
  expect(tenants.filter((item) => before.get(item) !== after.get(item)).length).toBeLessThan(8);
});

it('gives an item only to a member that lists it, even beyond its share', () => {
  const assigned = assign([...membersOf('a'), ...membersOf('b', ['other']), ...membersOf('c', [])]);
  expect(Object.fromEntries(assigned)).toEqual({
    ...Object.fromEntries(tenants.map((item) => [item, 'a'])),
    other: 'b',
  });
});
