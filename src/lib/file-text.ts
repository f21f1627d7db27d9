/**
 * Decodes a file in UTF-8 or, as Windows PowerShell writes it, UTF-16. Without a byte-order mark, UTF-16 shows in the zero byte of the
 * first character.
 */
export function decodeFileText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const encoding = first === 0xff || second === 0 ? 'utf-16le' : first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8';
  return new TextDecoder(encoding).decode(bytes);
}
