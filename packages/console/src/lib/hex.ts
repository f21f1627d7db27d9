/** Lines as `hexdump -C` prints them: the offset, `width` bytes in hex, and the same bytes in ASCII. */
export function hexLines(
  bytes: Uint8Array,
  { from, count, width }: { readonly from: number; readonly count: number; readonly width: number },
): string[] {
  const lines: string[] = [];
  for (let offset = from; offset < Math.min(bytes.length, from + count); offset += width) {
    const row = [...bytes.subarray(offset, offset + width)];
    const codes = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const ascii = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${offset.toString(16).padStart(6, '0')}  ${codes.padEnd(3 * width - 1)}  ${ascii}`);
  }
  return lines;
}
