import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { indented } from '../../lib/json-text.js';
import { diffRows } from './diff.js';

it('finds a change within a single line, and folds the rest', () => {
  const text = (last: string): string => `[${'0,'.repeat(50)}${last}]`;
  expect(diffRows({ before: text('"a😀b"'), after: text('"a😁b"') }).filter(({ kind }) => kind !== 'same')).toEqual([
    { kind: 'skipped', lines: 45 },
    { kind: 'changed', before: ['  "a', '😀', 'b"'], after: ['  "a', '😁', 'b"'] },
  ]);
});

it('loses no line of either side', () => {
  const json = fc.array(fc.nat(12), { maxLength: 7 }).map((numbers) => JSON.stringify(numbers));
  const property = fc.property(fc.record({ before: json, after: json }), (texts) => {
    for (const side of ['before', 'after'] as const) {
      const lines = diffRows(texts).flatMap((row) => (row.kind === 'skipped' ? [] : (row[side]?.join('') ?? [])));
      expect(lines.join('\n')).toBe(indented(texts[side]));
    }
  });
  fc.assert(property, { seed: 1 });
});
