import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { intersection, isConcealed, isCovered } from './concealed.js';

test.each([
  [{ writeOnly: true }, true],
  [{ properties: { db: { anyOf: [{ const: null }, { writeOnly: true }] } } }, true],
  [{ writeOnly: false, $defs: { password: { writeOnly: true } } }, true],
  [{ properties: { writeOnly: { type: 'boolean' } }, required: ['writeOnly'] }, false],
  [true, false],
  [undefined, false],
])('the schema %j conceals its value: %s', (schema, expected) => {
  expect(isConcealed(schema)).toBe(expected);
});

test('an intersection has exactly the keys of both lists', async () => {
  const name = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 3 });
  const scopes = fc.array(fc.oneof(fc.record({ key: name }), fc.record({ prefix: name })), { maxLength: 4 });
  const property = fc.property(scopes, scopes, name, (some, others, key) => {
    expect(isCovered({ key }, intersection(some, others))).toBe(isCovered({ key }, some) && isCovered({ key }, others));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
