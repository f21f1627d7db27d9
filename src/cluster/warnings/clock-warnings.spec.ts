import { expect, it } from '@jest/globals';
import { clockWarnings } from './clock-warnings.js';

it.each([
  [[0], []],
  [[0, 20, -10], []],
  [[0, 0, -90], ['n3 its clock is 90 s behind that of n2']],
  [[0, -90, -90], ['n1 its clock is 90 s ahead of that of n3']],
  [
    [0, 90],
    ['n1 its clock is 90 s behind that of n2', 'n2 its clock is 90 s ahead of that of n1'],
  ],
])('clocks that are ahead by %j seconds give the warnings %j', (seconds, expected) => {
  const warnings = clockWarnings(seconds.map((each, index) => ({ member: `n${index + 1}`, aheadMs: each * 1000 })));
  expect(warnings.map(({ member, detail }) => `${member} ${detail.replace(/,.*/, '')}`)).toEqual(expected);
});
