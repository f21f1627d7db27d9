import type { TokenRule } from '../../../../src/api/tokens.js';
import type { World } from '../world.js';

/** Requires that a token has the permissions that the operator has set last, and that no write exceeds them. */
export class PermissionCheck {
  /** By the name of the token. It has no entry while a change is on its way. */
  private readonly confirmed = new Map<string, readonly TokenRule[]>();
  /** The ids of tokens of which a change has failed with an unknown outcome. That change can still follow a later one. */
  private readonly doubtfulIds = new Set<string>();

  constructor(private readonly world: World) {}

  /** @param change - Resolves when the token has these rules. */
  async track(name: string, rules: readonly TokenRule[], change: () => Promise<unknown>): Promise<void> {
    const { operator, tokens } = this.world;
    const { doubtCount } = operator;
    this.forget(name);
    await change();
    if (operator.doubtCount > doubtCount) {
      this.doubtfulIds.add(tokens.idOf(name));
    }
    if (!this.doubtfulIds.has(tokens.idOf(name))) {
      this.confirmed.set(name, rules);
    }
  }

  forget(name: string): void {
    this.confirmed.delete(name);
  }

  forgetAll(): void {
    this.confirmed.clear();
  }

  onCommit(): void {
    const { epoch, tokens, report } = this.world;
    for (const [name, rules] of this.confirmed) {
      const stored = describe(epoch.store.peek().auth.tokens.find(tokens.idOf(name))?.rules ?? []);
      if (stored !== describe(rules)) {
        report.violate('permissions', `the token ${name} has [${stored}] instead of [${describe(rules)}]`);
        this.forget(name);
      }
    }
  }

  /** A write with this token has taken effect. */
  onWrite(name: string, key: string): void {
    if (this.confirmed.get(name)?.some((rule) => rule.access === 'write' && key.startsWith(scopeOf(rule))) === false) {
      this.world.report.violate('permissions', `the token ${name} has written ${key} without the permission`);
    }
  }
}

function describe(rules: readonly TokenRule[]): string {
  return rules.map((rule) => `${rule.access} ${scopeOf(rule)}`).join(', ');
}

function scopeOf(rule: TokenRule): string {
  return 'prefix' in rule ? rule.prefix : '';
}
