import { expect, it } from '@jest/globals';
import { secretIn } from './secret-files.js';

const marked = '\ufeffgeheim ä\r\n';

it.each([
  ['UTF-8', Buffer.from(marked)],
  ['little-endian UTF-16', Buffer.from(marked, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(marked, 'utf16le').swap16()],
])('the byte order mark of a file in %s is no part of its secret', (_name, bytes) => {
  expect(secretIn(bytes)).toEqual({ secret: 'geheim ä' });
});

it.each([
  ['Latin-1', Buffer.from('geheim ä', 'latin1')],
  ['UTF-16 without a mark', Buffer.from('geheim', 'utf16le')],
  ['truncated UTF-16', Buffer.from(marked, 'utf16le').subarray(0, -1)],
])('a secret in %s is refused instead of being misread', (_name, bytes) => {
  expect(secretIn(bytes)).toEqual({ fault: expect.stringMatching(/byte order mark: save it as UTF-8$/) });
});
