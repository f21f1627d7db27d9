import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { coveringPrefix, widestPrefixes } from './sorted-strings.js';

test('the search finds the shortest prefix that covers a string', async () => {
  const short = fc.string({ unit: fc.constantFrom('a', 'b', '\u{1f600}', '\uffff'), maxLength: 4 });
  await fc.assert(
    fc.property(fc.array(short), short, (prefixes, text) => {
      const [shortest] = prefixes.filter((prefix) => text.startsWith(prefix)).sort();
      expect(coveringPrefix(widestPrefixes(prefixes), text)).toBe(shortest);
    }),
    { seed: 1, numRuns: 500 },
  );
});
