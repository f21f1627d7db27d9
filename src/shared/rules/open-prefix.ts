/**
 * Why a prefix that deletes, grants or isolates keys probably covers more than was meant; null if it does not. The programs that
 * people use refuse such a prefix unless it is marked as literal. Nodes take every prefix literally.
 *
 * A name can go on after a letter or digit of any script, a combining mark or an emoji. `helm/templates/_secure.tpl` has the same rule.
 *
 * @returns Sentences without the last full stop, so that the caller can add its way to mark a prefix.
 */
export function whyPrefixIsOpen(prefix: string): string | null {
  // With `$` instead, V8 misses a last character that has two code units.
  const last = Array.from(prefix.slice(-2)).at(-1) ?? '';
  if (!/[\p{L}\p{N}\p{M}\p{So}]/u.test(last)) {
    return null;
  }
  const [given, neighbour, folder] = [prefix, `${prefix}0`, `${prefix}/`].map((name) => JSON.stringify(name));
  return `The prefix ${given} also covers names such as ${neighbour}. End it with a separator, as in ${folder}`;
}

/** As {@link whyPrefixIsOpen}, for the rule of a token or a limit, in which people also expect wildcards. */
export function whyRuleIsDoubtful(prefix: string): string | null {
  return prefix.includes('*')
    ? `The * in ${JSON.stringify(prefix)} is not a wildcard: a prefix covers all keys that begin with it. Remove the *`
    : whyPrefixIsOpen(prefix);
}
