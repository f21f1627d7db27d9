import { expect, test } from '@jest/globals';
import { nestedWarnings } from './nested-warnings.js';

const both = { required: ['host', 'port'] };

test.each([
  [both, ['"required" at the top level']],
  [{ allOf: [{ minProperties: 2 }] }, ['"minProperties" at the top level']],
  [{ additionalProperties: { dependentRequired: { a: ['b'] } } }, ['"dependentRequired" at /*']],
  [{ properties: { self: { $ref: '#' }, db: { $ref: '#/$defs/db' } }, $defs: { db: both } }, ['"required" at /db']],
  [{ $ref: '#db', $defs: { db: { $anchor: 'db', ...both } } }, ['"required" at the top level']],
  [{ properties: { required: { items: both } }, $defs: { unused: both }, not: both, minProperties: 1 }, []],
  [true, []],
])('the nested schema %j gets the warnings %j', (schema, expected) => {
  expect(nestedWarnings(JSON.stringify(schema)).map((warning) => warning.split(' refuses')[0])).toEqual(expected);
});
