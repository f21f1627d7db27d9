/** Longest key, in bytes of UTF-8. */
export const keyBytesMax = 1024;

/** Whether a text is a valid key or prefix. The `reason` can be shown to a client. */
export type KeyCheck = { readonly kind: 'valid' } | { readonly kind: 'invalid'; readonly reason: string };

const valid: KeyCheck = { kind: 'valid' };

/** A key is 1 to {@link keyBytesMax} bytes of UTF-8 without NUL. All others are allowed, and none is normalised. */
export function validateKey(key: string): KeyCheck {
  return key === '' ? invalid('A key must not be empty.') : validatePrefix(key);
}

/** A prefix follows the rules of a key but may be empty: every key begins with the empty prefix. */
export function validatePrefix(prefix: string): KeyCheck {
  let bytes = 0;
  for (let index = 0; index < prefix.length; index += 1) {
    const unit = prefix.charCodeAt(index);
    if (unit === 0) {
      return invalid('A key must not contain NUL.');
    }
    if (isSurrogate(unit)) {
      if (!isPair(unit, prefix.charCodeAt(index + 1))) {
        return invalid('A key must be well-formed Unicode, without unpaired surrogates.');
      }
      index += 1;
      bytes += 4;
    } else {
      bytes += unit < 0x80 ? 1 : unit < 0x800 ? 2 : 3;
    }
    if (bytes > keyBytesMax) {
      return invalid(`A key must be at most ${keyBytesMax} bytes of UTF-8.`);
    }
  }
  return valid;
}

/** The key of a holder has the name of its lock, a slash and 14 digits. */
const holderSuffixBytes = 15;

/** The name of a lock follows the rules of a key, and leaves room for what the keys of its holders have besides. */
export function validateLockName(name: string): KeyCheck {
  const check = validateKey(name);
  const isLong = check.kind === 'valid' && validatePrefix(name + '/'.repeat(holderSuffixBytes)).kind === 'invalid';
  return isLong ? invalid(`A lock name must be at most ${keyBytesMax - holderSuffixBytes} bytes of UTF-8.`) : check;
}

function invalid(reason: string): KeyCheck {
  return { kind: 'invalid', reason };
}

function isSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdfff;
}

/** `low` is NaN after the end of the text, and every comparison with NaN is false. */
function isPair(high: number, low: number): boolean {
  return high <= 0xdbff && low >= 0xdc00 && low <= 0xdfff;
}
