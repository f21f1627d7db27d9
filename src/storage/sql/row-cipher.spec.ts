import { webcrypto } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { cipherOf } from './row-cipher.js';

const key = '0123456789abcdef'.repeat(4);
const secret = new TextEncoder().encode('a secret');
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');

it('names a key as `printf %s KEY | sha256sum` begins', () => {
  expect([cipherOf(key).id, cipherOf('none').id]).toEqual(['a8ae6e6ee929abea', null]);
});

it('writes rows that another implementation of the documented format decrypts', async () => {
  const { subtle } = webcrypto;
  const row = new Uint8Array(cipherOf(key).seal(secret, 'entry 7'));
  const master = await subtle.importKey('raw', Buffer.from(key, 'hex'), { name: 'HMAC', hash: 'SHA-256' }, false, [
    'sign',
  ]);
  const derived = await subtle.importKey('raw', await subtle.sign('HMAC', master, row.slice(0, 16)), 'AES-GCM', false, [
    'decrypt',
  ]);
  const parameters = { name: 'AES-GCM', iv: row.slice(8, 20), additionalData: Buffer.from('entry 7') };

  expect(new Uint8Array(await subtle.decrypt(parameters, derived, row.slice(20)))).toEqual(secret);
});

it('refuses a row with any bit changed, of any shorter length, from another place or under another key', () => {
  const cipher = cipherOf(key);
  const row = cipher.seal(secret, 'entry 7');
  const flipped = Array.from({ length: 8 * row.length }, (_, bit) =>
    row.map((byte, place) => (place === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)),
  );
  const attempts = [
    ...[...flipped, ...Array.from(row, (_, length) => row.subarray(0, length))].map(
      (each) => () => cipher.open(each, 'entry 7'),
    ),
    () => cipher.open(row, 'entry 8'),
    () => cipherOf('f'.repeat(64)).open(row, 'entry 7'),
  ];

  for (const attempt of attempts) {
    expect(attempt).toThrow(expect.objectContaining({ code: 'CORRUPT' }));
  }
  expect(cipherOf(key).open(row, 'entry 7')).toEqual(secret);
});

it('never repeats a nonce under a salt, and draws a salt for each start and each 65,536 rows', () => {
  const cipher = cipherOf(key);
  const rows = [
    ...Array.from({ length: 65_537 }, () => cipher.seal(secret, 'entry 7')),
    cipherOf(key).seal(secret, 'entry 7'),
  ];
  const distinct = (bytes: number) => new Set(rows.map((row) => hex(row.subarray(0, bytes)))).size;

  expect([distinct(16), distinct(20)]).toEqual([3, rows.length]);
});

it.each([key, 'none'])('frees large copies at once, and never the data of the caller (%s)', (line) => {
  const [cipher, data] = [cipherOf(line), new Uint8Array(2 ** 20).fill(7)];
  const [written, read] = [cipher.seal(data, 'entry 7'), cipher.seal(data, 'entry 7')];

  cipher.release(written);
  expect(Buffer.compare(cipher.open(read, 'entry 7'), new Uint8Array(2 ** 20).fill(7))).toBe(0);
  const copyBytes = line === 'none' ? 2 ** 20 : 0;
  expect([data.length, written.length, read.length]).toEqual([2 ** 20, copyBytes, copyBytes]);
});
