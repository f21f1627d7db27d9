import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { collectBackup } from './collect-backup.js';

const content = Buffer.from('The blocks of a backup. '.repeat(4));
const backup = Buffer.concat([content, createHash('sha256').update(content).digest()]);

function collect(bytes: Buffer, pieceBytes: number): Promise<Blob> {
  const pieces = Array.from({ length: Math.ceil(bytes.length / pieceBytes) }, (_, index) =>
    bytes.subarray(index * pieceBytes, (index + 1) * pieceBytes),
  );
  return collectBackup(Readable.from(pieces), () => undefined);
}

it.each([1, 31, 32, 33, 1000])('accepts a whole backup in pieces of %i bytes', async (pieceBytes) => {
  expect(Buffer.from(await (await collect(backup, pieceBytes)).arrayBuffer())).toEqual(backup);
});

it.each([0, 31, content.length, backup.length - 1])('refuses a backup that ends after %i bytes', async (length) => {
  await expect(collect(backup.subarray(0, length), 50)).rejects.toThrow('truncated or damaged');
});
