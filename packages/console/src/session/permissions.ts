import type { TokenRule } from 'raftdb-client';

/** The parts of the store that can be read. None lies within another. */
export interface Scope {
  readonly prefixes: readonly string[];
  readonly keys: readonly string[];
}

/** Decides what the console offers. The nodes decide what is allowed. */
export class Permissions {
  readonly isAdmin: boolean;

  constructor(private readonly rules: readonly TokenRule[]) {
    this.isAdmin = rules.some(({ access }) => access === 'admin');
  }

  canList(prefix: string): boolean {
    return this.isAdmin || this.rules.some((rule) => covers(rule, prefix));
  }

  canWritePrefix(prefix: string): boolean {
    return this.isAdmin || this.rules.some((rule) => rule.access === 'write' && covers(rule, prefix));
  }

  canWrite(key: string): boolean {
    return (
      this.canWritePrefix(key) ||
      this.rules.some((rule) => 'key' in rule && rule.key === key && rule.access === 'write')
    );
  }

  /** How the name of a new key should begin, preferably with `folder`; null if nothing can be written. */
  writablePlace(folder: string): string | null {
    if (this.canWritePrefix(folder)) {
      return folder;
    }
    const [first] = this.rules.flatMap((rule) =>
      rule.access === 'write' ? ['key' in rule ? rule.key : rule.prefix] : [],
    );
    return first ?? null;
  }

  /** What can be read of the keys that begin with `filter`. */
  scope(filter: string): Scope {
    if (this.canList(filter)) {
      return { prefixes: [filter], keys: [] };
    }
    const matching = (names: string[]): string[] =>
      [...new Set(names)].filter((name) => name.startsWith(filter)).sort();
    const prefixes = matching(this.rules.flatMap((rule) => ('prefix' in rule ? [rule.prefix] : [])));
    const keys = matching(this.rules.flatMap((rule) => ('key' in rule ? [rule.key] : [])));
    return {
      prefixes: prefixes.filter((prefix) => !prefixes.some((other) => other !== prefix && prefix.startsWith(other))),
      keys: keys.filter((key) => !this.canList(key)),
    };
  }
}

function covers(rule: TokenRule, name: string): boolean {
  return 'prefix' in rule && name.startsWith(rule.prefix);
}
