import { expect, it } from '@jest/globals';
import { checkedJson, decodeText } from '../../src/input.js';

const read = (bytes: Buffer): unknown => checkedJson(decodeText(bytes, 'a.json'), 'a.json');

it('JSON in big-endian UTF-16 with a byte order mark reads like UTF-8', () => {
  expect(read(Buffer.from('\ufeff["ä"]', 'utf16le').swap16())).toEqual(read(Buffer.from('["ä"]')));
});

it.each([
  ['UTF-16 without a mark', Buffer.from('["a"]', 'utf16le')],
  ['Latin-1', Buffer.from('["ä"]', 'latin1')],
])('JSON in %s is refused with the file and the remedy', (_name, bytes) => {
  expect(() => read(bytes)).toThrow(/^a\.json .*Save it as UTF-8\.$/);
});
