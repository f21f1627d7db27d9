import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { tokenFileReader } from '../../src/transport/default-transport.js';

const file = join(temporaryFolder(), 'token');
const marked = '\ufeffapp.secret\r\n';

function read(content: Buffer): Promise<string> {
  writeFileSync(file, content);
  return tokenFileReader(file)();
}

it.each([
  ['UTF-8', Buffer.from(marked)],
  ['little-endian UTF-16', Buffer.from(marked, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(marked, 'utf16le').swap16()],
])('a tokenFile may be in %s with a byte order mark', async (_name, content) => {
  expect(await read(content)).toBe('app.secret');
});

it('a tokenFile in UTF-16 without a mark is refused with its path and the cause', async () => {
  await expect(read(Buffer.from('app.secret', 'utf16le'))).rejects.toThrow(`${file} is not text in UTF-8`);
});
