/** A whole number, or any number with a unit as Kubernetes or people write it. Without a unit, `10.000` may mean ten thousand. */
const forms = {
  bytes: { pattern: /^(\d+|\d+\.\d+(?= ?[kmgt])) ?(?:([kmgt])(i)?)?b?$/i, example: 'a size such as 100MiB' },
  keys: { pattern: /^(\d+|\d+\.\d+(?= ?[kmgt])) ?([kmgt])?$/i, example: 'a number such as 10000' },
} as const;

/** Reads the bytes or keys of a limit. `k`, `M`, `G` and `T` are powers of 1,000, and with an `i` of 1,024. @throws RangeError. */
export function limitAmount(text: string, of: keyof typeof forms): number {
  const { pattern, example } = forms[of];
  const [, digits, unit = ' ', binary] = pattern.exec(text.trim()) ?? [];
  const amount = Math.round(
    Number(digits) * (binary === undefined ? 1000 : 1024) ** ' kmgt'.indexOf(unit.toLowerCase()),
  );
  if (!Number.isSafeInteger(amount) || amount < 1) {
    throw new RangeError(`Expected ${example}, above 0 and without separators, or none for no bound.`);
  }
  return amount;
}

/** As {@link limitAmount}, but `none` is null. */
export function limitBound(text: string, of: keyof typeof forms): number | null {
  return text.trim().toLowerCase() === 'none' ? null : limitAmount(text, of);
}
