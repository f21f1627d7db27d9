/**
 * Keys are ordered by their UTF-8 bytes, which is the order of code points. JavaScript compares strings by UTF-16
 * units, and the two differ where a character beyond U+FFFF, written with surrogates (U+D800 to U+DFFF), meets one from
 * U+E000 to U+FFFF.
 *
 * So the tree stores keys in a form in which these two ranges of units are swapped: comparing the forms by units
 * compares the keys by bytes. Nearly every key has no such unit and equals its form. One test per call finds that out,
 * which costs nothing for Latin-1 texts, and the many comparisons of a look-up stay native.
 */
const hasMovedUnit = /[\ud800-\uffff]/;

const surrogatesFirst = 0xd800;
const privateUseFirst = 0xe000;
const surrogateCount = privateUseFirst - surrogatesFirst;
const aboveSurrogatesCount = 0x10000 - privateUseFirst;

/** The form of `key` that `compareUnits` orders by bytes. A prefix of a key has a prefix of its form. */
export function toOrderedForm(key: string): string {
  return hasMovedUnit.test(key) ? moveUnits(key, lowerAboveSurrogates) : key;
}

/** The key whose {@link toOrderedForm} is `form`. */
export function fromOrderedForm(form: string): string {
  return hasMovedUnit.test(form) ? moveUnits(form, raiseAboveSurrogates) : form;
}

/**
 * The lowest text above all forms that begin with `prefix`, which is a form too.
 *
 * @returns Null if there is none: `prefix` is empty or all U+FFFF.
 */
export function endOfPrefix(prefix: string): string | null {
  for (let last = prefix.length - 1; last >= 0; last -= 1) {
    const unit = prefix.charCodeAt(last);
    if (unit < 0xffff) {
      return prefix.slice(0, last) + String.fromCharCode(unit + 1);
    }
  }
  return null;
}

/** The forms from `from` to before `until`; null: to the last one. */
export interface FormRange {
  readonly from: string;
  readonly until: string | null;
}

/** All forms that begin with the form `prefix`. */
export function prefixRange(prefix: string): FormRange {
  return { from: prefix, until: endOfPrefix(prefix) };
}

export function isBelowEnd(form: string, { until }: FormRange): boolean {
  return until === null || form < until;
}

/** The lowest text above `form`. */
export function successorOf(form: string): string {
  return `${form}\0`;
}

/** @param text - No longer than a key, since its units become arguments. */
function moveUnits(text: string, move: (unit: number) => number): string {
  const units = new Array<number>(text.length);
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index);
    units[index] = unit < surrogatesFirst ? unit : move(unit);
  }
  return String.fromCharCode.apply(null, units);
}

function lowerAboveSurrogates(unit: number): number {
  return unit < privateUseFirst ? unit + aboveSurrogatesCount : unit - surrogateCount;
}

function raiseAboveSurrogates(unit: number): number {
  return unit < surrogatesFirst + aboveSurrogatesCount ? unit + surrogateCount : unit - aboveSurrogatesCount;
}
