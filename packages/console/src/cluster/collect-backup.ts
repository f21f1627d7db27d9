import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes } from '@noble/hashes/utils.js';

/** A backup ends with the SHA-256 of everything before it. */
const digestBytes = 32;

/**
 * Collects a backup into blobs, which the browser can move to disk, and verifies it: a proxy can end a truncated response cleanly.
 * `crypto.subtle` would not do, because it cannot hash a stream and is absent on plain HTTP.
 */
export async function collectBackup(
  pieces: AsyncIterable<Uint8Array>,
  onProgress: (bytes: number) => void,
): Promise<Blob> {
  const parts: Blob[] = [];
  const hash = sha256.create();
  let tail: Uint8Array = new Uint8Array(0);
  let bytes = 0;
  try {
    for await (const piece of pieces) {
      parts.push(new Blob([piece as Uint8Array<ArrayBuffer>]));
      const unhashed = concatBytes(tail, piece);
      hash.update(unhashed.subarray(0, -digestBytes));
      tail = unhashed.subarray(-digestBytes);
      bytes += piece.length;
      onProgress(bytes);
    }
  } catch (cause) {
    throw new Error('The download was interrupted, so no file was saved. Try again.', { cause });
  }
  if (bytesToHex(hash.digest()) !== bytesToHex(tail)) {
    throw new Error('The backup arrived truncated or damaged, so no file was saved. Try again.');
  }
  return new Blob(parts, { type: 'application/octet-stream' });
}
