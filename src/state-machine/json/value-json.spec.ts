import { expect, test } from '@jest/globals';
import { decodeText } from '../../shared/lib/bytes.js';
import { jsonLength, valueJson } from './value-json.js';

test.each([0, 1, 2, 3, 4, 5, 766, 767, 768])('%i bytes are a string in standard base64', (length) => {
  const bytes = { value: Uint8Array.from({ length }, (_, index) => (255 + index * 7) % 256), isBytes: true };
  const expected = JSON.stringify(btoa(String.fromCharCode(...bytes.value)));
  expect([decodeText(valueJson(bytes)), jsonLength(bytes)]).toEqual([expected, expected.length]);
});
