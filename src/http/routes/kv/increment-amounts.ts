import type { Increment } from '../../../state-machine/index.js';
import { Problem } from '../../index.js';

type Amounts = Pick<Increment, 'by' | 'min' | 'max'>;

const widest = Number.MAX_SAFE_INTEGER;

/** @param textOf - The text of a parameter or field; null if it is missing. @throws Problem INVALID_PARAMETER. */
export function amountsOf(textOf: (name: keyof Amounts) => string | null): Amounts {
  const read = (name: keyof Amounts, fallback: number): number => {
    const text = textOf(name);
    // In a query, a plus sign arrives as a space.
    const number = text === null ? fallback : /^[ +-]?\d{1,32}$/.test(text) ? Number(text) : NaN;
    if (!Number.isSafeInteger(number)) {
      const detail = `${name} must be an integer from -${widest} to ${widest}, without quotes, a decimal point or an exponent.`;
      throw new Problem('INVALID_PARAMETER', detail);
    }
    // That turns -0 into 0.
    return number + 0;
  };
  const amounts = { by: read('by', 1), min: read('min', -widest), max: read('max', widest) };
  if (amounts.min > amounts.max) {
    throw new Problem('INVALID_PARAMETER', 'min must not be above max.');
  }
  return amounts;
}
