import { byPrecedence, isUnexpired } from '../../shared/protocol/stored-tokens.js';
import type { Binding, Token, TokenTable } from '../../state-machine/index.js';
import { identityName } from '../jwt/identity.js';
import type { Identity } from '../jwt/identity.js';

/** Finds the token that gives an identity its rules. */
export class BoundTokens {
  private static readonly built = new WeakMap<TokenTable, BoundTokens>();
  /** Each list is sorted by name. */
  private readonly byBinding = new Map<string, Token[]>();
  private readonly byIdentity = new WeakMap<Identity, readonly Token[]>();

  private constructor(private readonly table: TokenTable) {
    for (const token of [...table.all()].sort(byPrecedence)) {
      if (token.binding !== undefined) {
        const tokens = this.boundTo(token.binding);
        tokens.push(token);
        this.byBinding.set(bindingKey(token.binding), tokens);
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

  /** The first unexpired token by name of its subject. Only a subject without any token, even a revoked one, gets one of a group. */
  find(identity: Identity): Token | undefined {
    let tokens = this.byIdentity.get(identity);
    if (tokens === undefined) {
      const { issuer, subject, groups } = identity;
      const own = this.boundTo({ issuer, subject });
      tokens = own.length > 0 ? own : groups.flatMap((group) => this.boundTo({ issuer, group })).sort(byPrecedence);
      this.byIdentity.set(identity, tokens);
    }
    return tokens.find(isUnexpired);
  }

  /** Whether a subject, given by its {@link identityName}, has a token of its own that takes precedence over this one. */
  isSuperseded({ id }: Token, name: string): boolean {
    const own = this.byBinding.get(name);
    return own !== undefined && own.find(isUnexpired)?.id !== id;
  }

  /** Whether this is the only token of a subject whose issuer has a token for a group. */
  hidesGroups(id: string): boolean {
    const own = this.table.find(id)?.binding;
    return (
      own !== undefined &&
      'subject' in own &&
      this.boundTo(own).length === 1 &&
      [...this.table.all()].some(({ binding }) => binding?.issuer === own.issuer && 'group' in binding)
    );
  }

  boundTo(binding: Binding): Token[] {
    return this.byBinding.get(bindingKey(binding)) ?? [];
  }
}

/** Equal for equal bindings only: the names of issuers and identities have no space. */
function bindingKey(binding: Binding): string {
  return 'subject' in binding ? identityName(binding.issuer, binding.subject) : `${binding.issuer} ${binding.group}`;
}
