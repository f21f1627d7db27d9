const visibleAscii = /^[\x21-\x7e]+$/;

/** Whether `text` is 1 to `lengthMax` visible ASCII characters. */
export function isVisibleAscii(text: string, lengthMax: number): boolean {
  return text.length <= lengthMax && visibleAscii.test(text);
}

/** Longest id and name of a token, in characters. */
export const tokenTextLengthMax = 128;
/** Longest idempotency key, in characters. */
export const idempotencyKeyLengthMax = 255;
/** Longest fingerprint, in characters. */
const fingerprintLengthMax = 128;

/** Whether `text` may be an idempotency key: 1 to {@link idempotencyKeyLengthMax} visible ASCII characters. */
export function isIdempotencyKey(text: string): boolean {
  return isVisibleAscii(text, idempotencyKeyLengthMax);
}

/**
 * The text under which the result of a command is remembered: its idempotency key, behind the name of the token that it came with. No
 * name or key has a space.
 */
export function rememberedKey(key: string, tokenName: string): string {
  return tokenName === '' ? key : `${tokenName} ${key}`;
}

/** Whether {@link rememberedKey} may have made `text`. */
export function isRememberedKey(text: string): boolean {
  const end = text.indexOf(' ');
  return (
    isIdempotencyKey(text.slice(end + 1)) && (end === -1 || isVisibleAscii(text.slice(0, end), tokenTextLengthMax))
  );
}

/** Whether `text` may be a fingerprint: 1 to {@link fingerprintLengthMax} visible ASCII characters. */
export function isFingerprint(text: string): boolean {
  return isVisibleAscii(text, fingerprintLengthMax);
}
