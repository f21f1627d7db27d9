import { expect, test } from '@jest/globals';
import { violationRange } from './violation-range.js';

const text = '{"db": {"pool": 1, "pool": 500, "hots": "a"}, "a/~1": [true, {"0": null}], "": 7}';

test.each([
  [{ path: '/db/pool' }, '"pool": 500'],
  [{ path: '/db', member: 'hots' }, '"hots"'],
  [{ path: '/db', member: 'host' }, '"db": {'],
  [{ path: '', member: 'absent' }, '{'],
  [{ path: '/a~1~01/0' }, 'true'],
  [{ path: '/a~1~01/1/0' }, '"0": null'],
  [{ path: '/' }, '"": 7'],
  [{ path: '/db/shortened', member: 'pool' }, '"db": {'],
])('%j marks %s', (violation, marked) => {
  const range = violationRange(text, violation);
  expect(text.slice(range?.from, range?.until)).toBe(marked);
});
