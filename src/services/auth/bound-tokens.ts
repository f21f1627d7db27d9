import type { Binding, Token, TokenTable } from '../../state-machine/index.js';
import type { Identity } from '../jwt/identity.js';

/** Finds the token that gives an identity its rules. */
export class BoundTokens {
  private static readonly built = new WeakMap<TokenTable, BoundTokens>();
  private readonly byBinding = new Map<string, Token[]>();
  private readonly byIdentity = new WeakMap<Identity, readonly Token[]>();

  private constructor(table: TokenTable) {
    for (const token of table.all()) {
      if (token.binding !== undefined) {
        const tokens = this.boundTo(token.binding);
        tokens.push(token);
        this.byBinding.set(keyOf(token.binding), tokens);
      }
    }
  }

  static of(table: TokenTable): BoundTokens {
    let index = BoundTokens.built.get(table);
    if (index === undefined) {
      index = new BoundTokens(table);
      BoundTokens.built.set(table, index);
    }
    return index;
  }

  /** Of the unexpired tokens for its subject, or else for its groups, the first by name. */
  find(identity: Identity): Token | undefined {
    let tokens = this.byIdentity.get(identity);
    if (tokens === undefined) {
      const { issuer, subject, groups } = identity;
      const ofGroups = groups.flatMap((group) => this.boundTo({ issuer, group }));
      tokens = [...this.boundTo({ issuer, subject }).toSorted(byName), ...ofGroups.sort(byName)];
      this.byIdentity.set(identity, tokens);
    }
    return tokens.find(({ endsMs }) => endsMs === null || endsMs > Date.now());
  }

  private boundTo(binding: Binding): Token[] {
    return this.byBinding.get(keyOf(binding)) ?? [];
  }
}

/** The name of an issuer has no space. */
function keyOf(binding: Binding): string {
  return 'subject' in binding
    ? `${binding.issuer} subject ${binding.subject}`
    : `${binding.issuer} group ${binding.group}`;
}

function byName(left: Token, right: Token): number {
  return `${left.name} ${left.id}` < `${right.name} ${right.id}` ? -1 : 1;
}
