import { formatBytes } from '../lib/format.js';
import { fileOf } from '../lib/value.js';
import type { Value } from '../lib/value.js';

/** A page stops reading values one by one once it has this much. The API cannot shorten a value. */
export const previewBytesMax = 2 * 1024 * 1024;

const previewLengthMax = 120;

/** The start of a value, on one line. */
export function previewOf(value: Value): string {
  if (typeof value !== 'string') {
    return `Bytes (${formatBytes(value.length)})`;
  }
  const line = value.replace(/[\t\r\n][\t\r\n ]*/g, ' ');
  if (line.length <= previewLengthMax) {
    return line;
  }
  const start = line.slice(0, previewLengthMax).replace(/\p{Surrogate}$/u, '');
  return `${start}… (${formatBytes(fileOf(value).length)})`;
}

/** What a value takes in a response, where bytes are in base64. */
export function transferBytesOf(value: Value): number {
  return typeof value === 'string' ? new TextEncoder().encode(value).length : Math.ceil(value.length / 3) * 4;
}
