/** Divides the decimal forms of two finite numbers, in which 0.07 is a multiple of 0.01 although their binary quotient is not 7. */
export function isMultipleOf(value: number, divisor: number): boolean {
  const [dividend, unit] = [decimalOf(value), decimalOf(divisor)];
  const least = Math.min(dividend.exponent, unit.exponent);
  const scaled = ({ digits, exponent }: Decimal): bigint => digits * 10n ** BigInt(exponent - least);
  return scaled(dividend) % scaled(unit) === 0n;
}

interface Decimal {
  readonly digits: bigint;
  readonly exponent: number;
}

function decimalOf(value: number): Decimal {
  const [mantissa = '', exponent] = value.toExponential().split('e');
  const [whole = '', fraction = ''] = mantissa.split('.');
  return { digits: BigInt(whole + fraction), exponent: Number(exponent) - fraction.length };
}
