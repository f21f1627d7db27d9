import { coveringPrefix, widestPrefixes } from '../../shared/lib/sorted-strings.js';
import type { Rule, UsageScope } from '../../state-machine/index.js';

/** What the rules allow to read, without overlaps. Sorted, so that the parts of a folder follow each other. */
export function scopesOf(rules: readonly Rule[]): UsageScope[] {
  if (rules.some(({ access }) => access === 'admin')) {
    return [{ prefix: '' }];
  }
  const prefixes = widestPrefixes(rules.flatMap((rule) => ('prefix' in rule ? rule.prefix : [])));
  const keys = new Set(rules.flatMap((rule) => ('key' in rule ? rule.key : [])));
  const ownKeys = [...keys].filter((key) => coveringPrefix(prefixes, key) === undefined);
  return [...prefixes.map((prefix) => ({ prefix })), ...ownKeys.map((key) => ({ key }))].sort((left, right) =>
    nameOf(left) < nameOf(right) ? -1 : 1,
  );
}

export function nameOf(scope: UsageScope): string {
  return 'key' in scope ? scope.key : scope.prefix;
}
