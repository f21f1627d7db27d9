import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { normalized, restored } from './line-endings.js';

const texts = fc.string({ unit: fc.constantFrom('a', 'b', '\r', '\n', '\r\n', '\0', '\uFEFF') });

function edit(original: string, edited: string, previous = original): string {
  return restored({ original, previous, edited });
}

it('restores an unedited text, also after it was cleared', async () => {
  const property = fc.property(texts, (text) => edit(text, normalized(text), '') === text);
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

it('saves exactly the lines that the field shows', async () => {
  const property = fc.property(texts, texts, (original, other) => {
    const edited = `x${normalized(other)}`;
    expect(normalized(edit(original, edited))).toBe(edited);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

it.each([
  ['\uFEFFa\r\nb', 'new\na\nb\nc', '\uFEFFnew\r\na\r\nb\r\nc'],
  ['a\rb\r', 'a\n\nb\n', 'a\r\rb\r'],
  ['a\r\nb\nc\rd\r\n', 'A\nb\nnew\nc\nD\n', 'A\r\nb\nnew\r\nc\rD\r\n'],
  ['a\r\nb\nc\rd\r\n', 'b\nc\n', 'b\nc\r'],
])('edits %j to %j', (original, edited, saved) => {
  expect(edit(original, edited)).toBe(saved);
});

it('keeps mixed endings after more edits than a diff follows', () => {
  const lines = Array.from({ length: 3000 }, (_, index) => `${index}${index % 7 === 0 ? '\r\n' : '\n'}`);
  const previous = lines.slice(2000).join('');
  const saved = previous.replace('2998', 'edited');
  expect(edit(lines.join(''), normalized(saved), previous)).toBe(saved);
});
