import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { indented } from '../../lib/json-text.js';
import type { Value } from '../../lib/value.js';
import { diffRows } from './diff.js';

it('finds a change within a single line, and folds the rest', () => {
  const text = (last: string): string => `[${'0,'.repeat(50)}${last}]`;
  expect(diffRows({ before: text('"a😀b"'), after: text('"a😁b"') }).filter(({ kind }) => kind !== 'same')).toEqual([
    { kind: 'skipped', lines: 45 },
    { kind: 'changed', before: ['  "a', '😀', 'b"'], after: ['  "a', '😁', 'b"'] },
  ]);
});

it('loses no line of either side', async () => {
  const json = fc.array(fc.nat(12), { maxLength: 7 }).map((numbers) => JSON.stringify(numbers));
  const property = fc.property(fc.record({ before: json, after: json }), (texts) => {
    for (const side of ['before', 'after'] as const) {
      const lines = diffRows(texts).flatMap((row) => (row.kind === 'skipped' ? [] : (row[side]?.join('') ?? [])));
      expect(lines.join('\n')).toBe(indented(texts[side]));
    }
  });
  await fc.assert(property, { seed: 1 });
});

function changes(before: Value, after: Value): unknown[] {
  return diffRows({ before, after }).flatMap((row) => (row.kind === 'changed' ? [[row.before, row.after]] : []));
}

it('names a line ending only where it differs', () => {
  expect(changes(JSON.stringify('a\r\nb\r\nc\n'), JSON.stringify('a\r\nb\nc'))).toEqual([
    [
      ['b', '', '', 'CRLF'],
      ['b', '', '', 'LF'],
    ],
    [
      ['c', '', '', 'LF'],
      ['c', '', '', 'no newline'],
    ],
  ]);
});

it('names no line ending beside bytes', () => {
  expect(JSON.stringify(diffRows({ before: JSON.stringify('a\r\nb\r\nc'), after: new Uint8Array(9) }))).not.toMatch(
    /LF|newline/,
  );
});

it('finds a changed byte far into a value', () => {
  const bytes = new Uint8Array(1024 * 1024);
  expect(JSON.stringify(changes(bytes, bytes.with(0x80001, 0x41)))).toContain('"080000  00 ","41 00');
});

it('compares a string of a million lines as one line', () => {
  expect(changes(JSON.stringify('\n'.repeat(2 ** 20)), JSON.stringify('\r'.repeat(2 ** 20)))).toHaveLength(1);
});
