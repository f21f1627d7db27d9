import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { formatBytes, formatDuration } from './format.js';
import { indented } from './json-text.js';
import { hrefOf, parseRoute } from './route.js';
import { visibleText } from './visible-text.js';

it.each([
  ['a\u202Eb\n', 'a[U+202E]b[U+000A]'],
  ['a\u200Db\u00A0\u{E0041}', 'a[U+200D]b[U+00A0][U+E0041]'],
  ['👩🏽‍💻 ❤️ שלום <b>', '👩🏽‍💻 ❤️ שלום <b>'],
])('shows hidden characters and leaves the others (%#)', (text, shown) => {
  expect(visibleText(text)).toBe(shown);
});

it('shows the spaces at the ends of a name and of its parts, but not those of other text', () => {
  expect(visibleText(' a b /  c ', 'name')).toBe('[U+0020]a b[U+0020]/[U+0020][U+0020]c[U+0020]');
  expect(visibleText(' a / b ')).toBe(' a / b ');
});

it('carries any key through a URL', async () => {
  const property = fc.property(fc.string({ unit: 'binary' }), (key) => {
    expect(parseRoute(new URL(hrefOf('keys', { key }), 'http://localhost/ui/').hash).query.get('key')).toBe(key);
  });
  await fc.assert(property, { seed: 1, examples: [['a/%2F'], ['..'], ['a+b &c=#?']] });
});

it('indents without touching numbers, escapes, order or duplicate names', () => {
  expect(indented('{"2":1.0,"1":12345678901234567890,"1":"\\u00e9,"}')).toBe(
    '{\n  "2": 1.0,\n  "1": 12345678901234567890,\n  "1": "\\u00e9,"\n}',
  );
});

it('leaves a value that indentation would blow up', () => {
  const text = `${'['.repeat(500)}${'0,'.repeat(9000)}0${']'.repeat(500)}`;
  expect(indented(text)).toHaveLength(text.length);
});

it('formats durations and sizes', () => {
  expect([-5, 999.9, 61_000, 3_605_000, 90_000_000].map(formatDuration)).toEqual([
    '0 ms',
    '999 ms',
    '1 min 1 s',
    '1 h',
    '1 d 1 h',
  ]);
  expect([0, 1023, 1536, 2 ** 20].map(formatBytes)).toEqual(['0 B', '1,023 B', '1.5 KiB', '1 MiB']);
});
