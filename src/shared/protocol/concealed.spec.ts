import { expect, test } from '@jest/globals';
import { isConcealed } from './concealed.js';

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
