import { expect, test } from '@jest/globals';
import { compileSchema } from './compile-schema.js';
import { Evaluator } from './evaluator.js';

function verdictOf(schema: unknown, json: string, segments: string[] = []) {
  const [evaluator, text] = [new Evaluator(), JSON.stringify(schema)];
  expect(evaluator.compile(text)).toEqual({ warnings: [] });
  return evaluator.check(text, [{ segments, json, isBytes: false }])[0];
}

test.each([
  [{ multipleOf: 0.01 }, '0.07', null],
  [{ multipleOf: 0.01 }, '-1234567.89', null],
  [{ multipleOf: 2 ** 30 }, '1073741825', 'multipleOf'],
  [{ items: { maximum: 100 } }, '[1e999]', 'limit'],
  [{ required: ['constructor'] }, '{}', 'required'],
  [{ additionalProperties: false }, '{"__proto__":1}', 'additionalProperties'],
  [{ prefixItems: [{ pattern: '^a$' }, { pattern: '^\\u00e9$' }] }, '["a","é"]', null],
  [{ pattern: '^(a+)+$' }, `"${'a'.repeat(60)}!"`, 'pattern'],
  [{ $defs: { n: { $anchor: 'n', maximum: 1 } }, $ref: '#n' }, '2', 'maximum'],
  [{ const: 'errors++;' }, '"errors++;"', null],
  [{ uniqueItems: true }, '[1,"1",[1],"[1]",{"0":1},null,"null",[],{},["a,b"],["a","b"],{"valueOf":1}]', null],
  [{ uniqueItems: true }, '[{"a":0,"b":[{"c":1,"d":2}]},{"b":[{"d":2,"c":1.0}],"a":-0}]', 'uniqueItems'],
  [{ uniqueItems: false }, '[1,1]', null],
  [{ items: { enum: [0, { a: 1, b: 2 }] } }, '[-0,{"b":2,"a":1}]', null],
  [{ enum: [[1]] }, '"[1]"', 'enum'],
  [{ contains: { const: 1 } }, '[2,3]', 'contains'],
  [{ contains: { const: 1 }, minContains: 2 }, '[1,2,1]', null],
  [{ contains: { const: 1 }, maxContains: 1 }, '[1,2,1]', 'contains'],
  [false, '1', 'false schema'],
])('%j for %s: %s', (schema, json, rule) => {
  const verdict = verdictOf(schema, json);
  expect(verdict === null ? null : verdict?.rule).toBe(rule);
});

test('the path of a nested schema begins at the value', () => {
  const schema = {
    properties: { db: { additionalProperties: { items: { anyOf: [{ enum: ['a'] }, { type: 'null' }] } } } },
  };
  expect(verdictOf(schema, '["a",1]', ['db', '__proto__'])).toEqual({
    path: '/1',
    rule: 'anyOf',
    message: 'must match a schema in anyOf (must be equal to one of the allowed values: ["a"]; must be null)',
  });
});

test.each([
  [{ additionalProperties: false }, 'pasword'],
  [{ unevaluatedProperties: false }, 'pasword'],
  [{ propertyNames: { maxLength: 3 } }, 'pasword'],
  [{ required: ['password'] }, 'password'],
  [{ dependentRequired: { pasword: ['user'] } }, 'user'],
])('%j reports the name and its path, but no value', (db, member) => {
  const json = '{"db":{"pasword":"hunter2"}}';
  const verdict = verdictOf({ properties: { db } }, json);
  expect(verdict).toMatchObject({ path: '/db', member, message: expect.stringContaining(member) });
  const lastOfMany = verdictOf({ anyOf: [false, false, false, { properties: { db } }] }, json);
  expect(lastOfMany?.message).toMatch(new RegExp(`/db .*${member}`));
  expect(JSON.stringify([verdict, lastOfMany])).not.toContain('hunter2');
});

test('a refused part of a key is no member of its value', () => {
  expect(verdictOf({ additionalProperties: false }, '{"db":1}', ['db'])).not.toHaveProperty('member');
});

test.each([
  ['uniqueItems', { uniqueItems: true }],
  ['enum', { items: { enum: Array.from({ length: 300 }, (_, id) => ({ id })) } }],
])('%s reads each item once', (_keyword, schema) => {
  let reads = 0;
  const items = Array.from({ length: 300 }, (_, id) => ({
    get id() {
      reads += 1;
      return id;
    },
  }));
  expect(compileSchema(JSON.stringify(schema), () => undefined).validate(items)).toBe(true);
  expect(reads).toBe(items.length);
});

test('contains finds the last item of a long list', () => {
  const schema = { contains: { $ref: '#/$defs/one' }, $defs: { one: { const: 1 } } };
  expect(verdictOf(schema, `[${'0,'.repeat(110_000)}1]`)).toBeNull();
});

test('alternatives that multiply do not fill the memory with their errors', () => {
  const branch = { type: 'array', items: { $ref: '#' } };
  expect(verdictOf({ anyOf: [branch, branch] }, `${'['.repeat(18)}1${']'.repeat(18)}`)?.rule).toBe('limit');
});

test.each([
  [null, 'must be object'],
  [{ type: 'word' }, 'schema/type'],
  [{ $schema: 'http://json-schema.org/draft-04/schema#' }, '2020-12'],
  [{ enum: [] }, 'non-empty'],
  [{ $async: true, type: 'number' }, '$async'],
  [{ $ref: 'http://127.0.0.1:1/schema' }, 'nothing is fetched'],
  [{ $ref: '#' }, 'loop'],
  [{ $defs: { n: { $dynamicAnchor: 'n' } }, items: { $dynamicRef: '#n' } }, 'use $ref'],
  [{ pattern: '(?=a)' }, 'RE2'],
  [{ pattern: '(?<n>a)\\k<n>' }, 'RE2'],
  [{ pattern: `((${'a'.repeat(60)}){1,30}){30}` }, 'repeat too much'],
])('%j is refused', (schema, reason) => {
  expect(new Evaluator().compile(JSON.stringify(schema))).toEqual({ error: expect.stringContaining(reason) });
});

test('a repeated character class takes little memory', () => {
  const [evaluator, before] = [new Evaluator(), process.memoryUsage().arrayBuffers];
  const schema = JSON.stringify({ allOf: [900, 901, 902].map((count) => ({ pattern: `^[\\p{L}\\p{N}]{${count}}$` })) });
  expect(evaluator.compile(schema)).toEqual({ warnings: [] });
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(4 * 2 ** 20);
});

test('what has no effect gets a warning', () => {
  expect(new Evaluator().compile('{"maximun":1,"format":"email"}')).toEqual({
    warnings: ['unknown keyword: "maximun"', 'format "email" is not checked: use a pattern'],
  });
});
