import { runInNewContext } from 'node:vm';
import { expect, it } from '@jest/globals';
import { fromBase64, toBase64 } from '../../src/values/bytes.js';

it.each([
  ['a Buffer', Buffer.of(0, 251, 255, 1, 2, 3)],
  ['an array of another realm', runInNewContext('Uint8Array.of(0, 251, 255, 1, 2, 3)') as Uint8Array],
])('a part of %s survives base64', (_name, bytes) => {
  const base64 = toBase64(bytes.subarray(1, 5));
  expect(base64).toBe('+/8BAg==');
  expect(fromBase64(base64)).toEqual(Uint8Array.of(251, 255, 1, 2));
});
