import { expect, it } from '@jest/globals';
import { nameAt } from './folders.js';

it.each([
  ['m/one', 'archive/', 'archive/one'],
  ['one', 'archive/', 'archive/one'],
  ['m/one', 'archive', 'archive'],
  ['team/m/', 'archive/', 'archive/m/'],
])('%j at the destination %j is named %j', (from, to, name) => {
  expect(nameAt({ from, to })).toBe(name);
});
