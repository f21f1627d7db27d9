import { coveringPrefix, widestPrefixes } from '../../shared/lib/sorted-strings.js';
import type { Access, KeyScope, RequiredPermission, Rule } from '../commands/auth-commands.js';
import { EntryHasher } from '../tables/state-checksum.js';

/** The keys to which some rules give one kind of access. */
interface Scope {
  readonly keys: ReadonlySet<string>;
  readonly prefixes: readonly string[];
}

/** The rules of a token, arranged so that a check does not try them one by one: a write can have 250,000 keys. */
export class RuleIndex {
  private static readonly built = new WeakMap<readonly Rule[], RuleIndex>();
  /** Identifies the rules by 52 bits, and is never 0. */
  readonly hash: number;
  private readonly isAdmin: boolean;
  private readonly scopes: Readonly<Record<Access, Scope>>;

  private constructor(rules: readonly Rule[]) {
    const { high, low } = hashRules(new EntryHasher(0), rules).finish();
    this.hash = (high >>> 12) * 2 ** 32 + (low >>> 0) + 1;
    const scoped = rules.filter((rule) => rule.access !== 'admin');
    this.isAdmin = scoped.length < rules.length;
    this.scopes = { read: scopeOf(scoped), write: scopeOf(scoped.filter(({ access }) => access === 'write')) };
  }

  /** Built at the first use of these rules, and kept as long as they are. */
  static of(rules: readonly Rule[]): RuleIndex {
    let index = RuleIndex.built.get(rules);
    if (index === undefined) {
      index = new RuleIndex(rules);
      RuleIndex.built.set(rules, index);
    }
    return index;
  }

  /** A lease needs an owner, which rules other than `admin` do not name. */
  allows(permission: RequiredPermission): boolean {
    if (this.isAdmin || 'lease' in permission || permission.access === 'admin') {
      return this.isAdmin;
    }
    const { keys, prefixes } = this.scopes[permission.access];
    if ('key' in permission) {
      return coveringPrefix(prefixes, permission.key) !== undefined || keys.has(permission.key);
    }
    return coveringPrefix(prefixes, permission.prefix) !== undefined;
  }
}

export function hashRules(hasher: EntryHasher, rules: readonly Rule[]): EntryHasher {
  for (const rule of rules) {
    hasher.text(rule.access);
    if ('key' in rule) {
      hasher.text('key').text(rule.key);
    } else if ('prefix' in rule) {
      hasher.text('prefix').text(rule.prefix);
    }
  }
  return hasher;
}

function scopeOf(rules: readonly KeyScope[]): Scope {
  return {
    keys: new Set(rules.flatMap((rule) => ('key' in rule ? [rule.key] : []))),
    prefixes: widestPrefixes(rules.flatMap((rule) => ('key' in rule ? [] : [rule.prefix]))),
  };
}
