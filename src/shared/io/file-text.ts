// Jest with jsdom has no global TextDecoder.
import { TextDecoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/** Why {@link decodeFileText} refuses a file, and the remedy. It follows the name of the file. */
export const encodingFault = 'is not text in UTF-8, or in UTF-16 with a byte order mark: save it as UTF-8';

/**
 * The text of a file, without its byte order mark. Null if the bytes are invalid or encode a NUL, as UTF-16 without a mark
 * does when it is read as UTF-8.
 */
export function decodeFileText(bytes: Uint8Array): string | null {
  try {
    const text = fileDecoder(bytes).decode(bytes);
    return text.includes('\0') ? null : text;
  } catch {
    return null;
  }
}

/** A decoder for the file that begins with `start`: UTF-8, unless a byte order mark says UTF-16. It throws on invalid bytes. */
export function fileDecoder(start: Uint8Array): TextDecoder {
  return new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal: true });
}
