import * as fc from 'fast-check';

/** Short names that share folders, from the neighbors of `/` and the characters that UTF-16 orders differently than UTF-8. */
export function names(minLength: number, maxLength: number): fc.Arbitrary<string> {
  const unit = fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom('a', '/') },
    fc.constantFrom('.', '0', '\u0001', '\ud7ff', '\ue000', '\uffff', '😀', '\u{10ffff}'),
  );
  return fc.string({ unit, minLength, maxLength });
}

export const listings = fc.record({
  prefix: names(0, 2),
  delimiter: fc.oneof(fc.constant('/'), names(1, 2)),
  after: fc.option(names(0, 3), { freq: 2 }),
  limit: fc.integer({ min: 1, max: 5 }),
});

export function compareBytes(left: string, right: string): number {
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}

/** The names of the keys and folders under a prefix, found by looking at every key. */
export function modelListing(
  keys: Iterable<string>,
  { prefix, delimiter, after }: { readonly prefix: string; readonly delimiter: string; readonly after: string | null },
): string[] {
  const entries = [...keys]
    .filter((key) => key.startsWith(prefix) && compareBytes(key, after ?? '') > 0)
    .map((key) => {
      const [head = '', ...rest] = key.slice(prefix.length).split(delimiter);
      return rest.length === 0 ? key : prefix + head + delimiter;
    });
  return [...new Set(entries)].filter((name) => name !== after).sort(compareBytes);
}
