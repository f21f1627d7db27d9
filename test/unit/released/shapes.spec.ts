import { expect, it } from '@jest/globals';
import { incompatibilities, shapeOf } from '../../support/released/shapes.js';

const released = { revision: 1, next: null, items: [{ key: 'a' }] };

it.each([
  ['accepts other values and new fields', { revision: 2, next: 'b', items: [{ key: 'b', ttl: 1 }], count: 1 }, []],
  ['reports a removed field', { revision: 1, items: [{}] }, ['body.next is missing', 'body.items[].key is missing']],
  ['reports a changed type', { ...released, revision: '1' }, ['body.revision: "number" became "string"']],
  ['reports an emptied array', { ...released, items: [] }, ['body.items[] is missing']],
])('the comparison with a release %s', (_name, current, expected) => {
  expect(incompatibilities(shapeOf(released), shapeOf(current), 'body')).toEqual(expected);
});

it('a list of names may grow, but not lose a name', () => {
  expect(incompatibilities(['a', 'b'], ['c', 'a'], 'names')).toEqual(['names: b is missing']);
});
