import type { TokenRule } from '../../../../src/shared/protocol/tokens.js';
import type { ServerRequest } from '../traffic/exchange.js';
import type { World } from '../world.js';

/** A change whose call has failed can take effect for so long, in log time. */
const doubtMs = 45_000;

/** Longer than a default read can lag. */
const readLagMs = 2000;

interface Confirmed {
  /** Empty for a revoked token. */
  readonly rules: readonly TokenRule[];
  readonly sinceMs: number;
}

/** Requires that a token has the permissions that the operator has set last, and that no request exceeds them. */
export class PermissionCheck {
  /** By the id of the token. It has no entry while a change may be on its way. */
  private readonly confirmed = new Map<string, Confirmed>();
  /** By the id of the token, in log time. */
  private readonly doubtfulUntilMs = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** @param change - Resolves when the token has these rules. */
  async track(id: string, rules: readonly TokenRule[], change: () => Promise<unknown>): Promise<void> {
    const { operator, epoch } = this.world;
    const { doubtCount } = operator;
    const isDoubtful = epoch.store.peek().timeMs < (this.doubtfulUntilMs.get(id) ?? 0);
    this.confirmed.delete(id);
    await change();
    if (operator.doubtCount > doubtCount) {
      this.doubtfulUntilMs.set(id, epoch.store.peek().timeMs + doubtMs);
    }
    if (!isDoubtful) {
      this.confirm(id, rules);
    }
  }

  confirm(id: string, rules: readonly TokenRule[]): void {
    this.confirmed.set(id, { rules, sinceMs: this.world.clock.nowMs });
  }

  forgetAll(): void {
    this.confirmed.clear();
  }

  onCommit(): void {
    const { epoch, report } = this.world;
    for (const [id, { rules }] of this.confirmed) {
      const stored = describe(epoch.store.peek().auth.tokens.find(id)?.rules ?? []);
      if (stored !== describe(rules)) {
        report.violate('permissions', `the token ${id} has [${stored}] instead of [${describe(rules)}]`);
      }
    }
  }

  /** A write has taken effect, with any of these tokens. */
  onWrite(ids: readonly string[], key: string): void {
    if (ids.every((id) => this.denies(id, { access: 'write', key }, Infinity))) {
      this.world.report.violate(
        'permissions',
        `the token ${ids.join(' or ')} has written ${key} without the permission`,
      );
    }
  }

  /** A node has responded with 200. A stale read may use permissions of any age. */
  onSuccess(id: string, { method, path }: ServerRequest, arrivedMs: number): void {
    const key = /^\/key\/([^?]+)/.exec(path)?.[1];
    const access = method === 'GET' ? 'read' : 'write';
    if (key !== undefined && !path.includes('level=stale') && this.denies(id, { access, key }, arrivedMs - readLagMs)) {
      this.world.report.violate('permissions', `the token ${id} could ${access} ${key} without the permission`);
    }
  }

  /** Whether it has lacked the permission since `ms` at least. */
  private denies(id: string, { access, key }: { access: 'read' | 'write'; key: string }, ms: number): boolean {
    const known = this.confirmed.get(id);
    const allows = (rule: TokenRule): boolean =>
      [access, 'write'].includes(rule.access) && key.startsWith(scopeOf(rule));
    return known !== undefined && known.sinceMs <= ms && !known.rules.some(allows);
  }
}

function describe(rules: readonly TokenRule[]): string {
  return rules.map((rule) => `${rule.access} ${scopeOf(rule)}`).join(', ');
}

function scopeOf(rule: TokenRule): string {
  return 'prefix' in rule ? rule.prefix : '';
}
