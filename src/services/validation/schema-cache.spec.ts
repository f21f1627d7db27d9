import { expect, test } from '@jest/globals';
import { Evaluator } from './evaluator.js';
import { SchemaCache } from './schema-cache.js';

/** Compiles and uses 40 schemas with a cache of 512 KiB. */
function fill(patternOf: (index: number) => string, value = '') {
  const cache = new SchemaCache(512 * 1024);
  const evaluator = new Evaluator(cache);
  const patterns = Array.from({ length: 40 }, (_, index) => patternOf(index));
  const schemas = patterns.map((pattern, index) => JSON.stringify({ pattern, minLength: index }));
  for (const schema of schemas) {
    evaluator.compile(schema);
    expect(evaluator.check(schema, [{ segments: [], json: JSON.stringify(value), isBytes: false }])).toHaveLength(1);
  }
  const kept = schemas.flatMap((schema) => cache.get(schema) ?? []);
  return { kept, keptPatterns: patterns.filter((pattern) => cache.pattern(pattern) !== undefined) };
}

test('schemas share a pattern, which counts once', () => {
  const { kept } = fill(() => '^[a-z]{900}$');
  expect([kept.length, new Set(kept.flatMap(({ patterns }) => patterns)).size]).toEqual([40, 1]);
});

test('a full cache evicts only as many schemas as it must, with their patterns', () => {
  const { kept, keptPatterns } = fill((index) => `^[a-z]{${800 + index}}$`);
  expect([kept.length, keptPatterns.length]).toEqual([4, 4]);
});

test('the memory that a pattern takes while it matches counts too', () => {
  const patternOf = (index: number): string => `1[01]{9}[xy]${index}?`;
  const bits = Array.from({ length: 100 }, (_, index) => index.toString(2)).join('');
  expect(fill(patternOf).kept.length).toBeGreaterThan(30);
  expect(fill(patternOf, `${bits} 0123456789`).kept.length).toBeLessThan(10);
});
