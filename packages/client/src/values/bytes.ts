/** Engines limit the number of arguments of one call. */
const charCodesPerCall = 8192;

/** Whether a value is a `Uint8Array` or a `Buffer`, also of another realm, where `instanceof` fails. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === 'Uint8Array';
}

/** Works without `Buffer`, which browsers lack. */
export function toBase64(bytes: Uint8Array): string {
  let binary = '';
  for (let start = 0; start < bytes.length; start += charCodesPerCall) {
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(start, start + charCodesPerCall)) as string;
  }
  return btoa(binary);
}

/** @throws For a string that is not base64. */
export function fromBase64(base64: string): Uint8Array<ArrayBuffer> {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < binary.length; index += 1) {
    bytes[index] = binary.charCodeAt(index);
  }
  return bytes;
}

/** The string that bytes encode in UTF-8, including a BOM; null if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** The size of a string in UTF-8. */
export function utf8Length(text: string): number {
  if (typeof Buffer === 'function') {
    return Buffer.byteLength(text);
  }
  return /[\u0080-\uffff]/.test(text) ? new TextEncoder().encode(text).length : text.length;
}
