import { MalformedBytesError } from '../../shared/lib/bytes.js';
import type { ByteReader } from '../../shared/lib/bytes.js';

/** Longest id of a node, instance or cluster, in bytes of UTF-8. */
export const nameBytesMax = 256;

/** Longest address, in bytes. */
export const addressBytesMax = 512;

/** Longest origin of a proposal: an instance id and a boot number. */
export const originBytesMax = 512;

/**
 * Reads the name of a node, an instance, a cluster or an origin.
 *
 * @throws MalformedBytesError when it is empty, longer than `bytesMax` or not UTF-8.
 */
export function readName(reader: ByteReader, bytesMax = nameBytesMax): string {
  const name = reader.text(bytesMax);
  if (name === '') {
    throw new MalformedBytesError('a name is empty');
  }
  return name;
}
