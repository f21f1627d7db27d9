// The console supports browsers from before `Uint8Array.fromBase64`.
import { toBase64 as encodeBase64 } from '@exodus/bytes/base64.js';

export { fromBase64 } from '@exodus/bytes/base64.js';

/** Whether a value is a `Uint8Array` or a `Buffer`, also of another realm, where `instanceof` fails. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === 'Uint8Array';
}

/** Accepts whatever {@link isBytes} does. The library by itself refuses an array of another realm. */
export function toBase64(bytes: Uint8Array): string {
  return encodeBase64(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
}

/** The string that bytes encode in UTF-8, including a BOM; null if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** The size of a string in UTF-8. `Buffer`, which browsers lack, counts it up to 50 times faster. */
export function utf8Length(text: string): number {
  if (typeof Buffer === 'function') {
    return Buffer.byteLength(text);
  }
  return /[\u0080-\uffff]/.test(text) ? new TextEncoder().encode(text).length : text.length;
}
