import { expect, test } from '@jest/globals';
import { schemaBytesMax } from '../../state-machine/index.js';
import { compileSchema } from '../validation/compile-schema.js';
import { dialect } from '../validation/engine.js';
import { convertDraft07 } from './draft-07.js';

const $schema = 'http://json-schema.org/draft-07/schema#';
const convert = (schema: object) => convertDraft07(JSON.stringify({ $schema, ...schema }));
const number = { type: 'number' };
const single = { items: [number], additionalItems: false };

test.each(
  ['http', 'https'].flatMap((scheme) => ['', '#'].map((end) => `${scheme}://json-schema.org/draft-07/schema${end}`)),
)('%s is converted', (uri) => {
  expect(JSON.parse(convert({ $schema: uri }).text)).toEqual({ $schema: dialect });
});

test.each(['true', 'null', '{ "maximum": 1.0 }', '{"$schema":{"toString":1}}'])('%s keeps its text', (text) => {
  expect(convertDraft07(text)).toEqual({ text, warnings: [] });
});

test('numbers keep their digits, also in the place of a subschema', () => {
  const rules = '"enum":[9007199254740993,0.10000000000000000001],"not":1.0';
  expect(convertDraft07(`{${rules},"$schema":"${$schema}"}`).text).toBe(`{${rules},"$schema":"${dialect}"}`);
});

test.each<[string, object, unknown, unknown]>([
  ['a tuple', single, [1], [1, 2]],
  ['an open tuple', { items: [number] }, [1, 'a'], ['a']],
  ['additionalItems without a tuple', { items: number, additionalItems: false }, [1, 2], ['a']],
  ['definitions', { $ref: '#/definitions/a', definitions: { a: single } }, [1], ['a']],
  ['a dependency on names', { dependencies: { a: ['b'] } }, { b: 1 }, { a: 1 }],
  ['a dependency on a schema', { dependencies: { a: { properties: { b: single } } } }, { b: [''] }, { a: 1, b: [''] }],
  ['a sibling of $ref', { $ref: '#/definitions/a', maximum: 1, definitions: { a: number } }, 2, 'a'],
  ['a reference into a sibling of $ref', { $ref: '#/items/0', ...single }, 1, [1]],
  ['a reference into a tuple', { items: [number], additionalItems: { $ref: '#/items/0' } }, [1, 2], [1, 'a']],
  ['an escaped reference', { $ref: '#/definitions/a~1%20/items/0', definitions: { 'a/ ': single } }, 1, 'a'],
  [
    'a reference by $id',
    { $id: 'urn:a:b', $ref: 'urn:a:c#/items/0', definitions: { c: { $id: 'urn:a:c', ...single } } },
    1,
    'a',
  ],
  ['a reference below an unknown keyword', { $ref: '#/parts/a', parts: { a: single } }, [1], [1, 2]],
  ['an anchor', { $ref: '#a', definitions: { a: { $id: '#a', ...number } } }, 1, 'a'],
  ['a pointer as $id', { items: { $id: '#/items', ...number } }, [1], ['a']],
  ['a later keyword', { contains: number, minContains: 2, prefixItems: [false] }, [1], []],
  ['data that looks like a schema', { const: single }, single, {}],
  ['names that look like keywords', { properties: { $ref: number, type: number } }, { type: 1 }, { type: 'a' }],
])('%s keeps its meaning', (_name, schema, valid, invalid) => {
  const { validate } = compileSchema(convert(schema).text, () => undefined);
  expect([validate(valid), validate(invalid)]).toEqual([true, false]);
});

test('beside $ref, a rule gets a warning and an annotation stays', () => {
  const { text, warnings } = convert({ items: { $ref: '#', maxItems: 1, writeOnly: true } });
  expect(warnings).toEqual(['draft-07 ignores "maxItems" beside $ref: put the $ref into allOf']);
  expect(JSON.parse(text)).toMatchObject({ items: { writeOnly: true } });
});

test('a schema that cannot be stored once converted is refused', () => {
  const room = schemaBytesMax - JSON.stringify({ $schema, title: '' }).length;
  expect(() => convert({ title: 'a'.repeat(room) })).toThrow('once converted');
  expect(() => convertDraft07(`{"$schema":"${$schema}","const":1e999}`)).toThrow('too large');
});
