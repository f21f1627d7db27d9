import { endedTokenKeptMs, rootActorId, rootTokenId } from '../commands/auth-commands.js';
import type { Token } from '../commands/auth-commands.js';
import { compareUnits, SortedTree } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { hashRules } from './rule-index.js';

/** Distinguishes the hashes of a token and of the switch from those of the other parts of the state. */
const hashDomains = { token: 9, required: 10 } as const;

/** All tokens, and whether requests need one. Never changes: each change has an object of its own. */
export class TokenTable {
  static readonly none = new TokenTable(new SortedTree<string, Token>(undefined, compareUnits), false);

  private constructor(
    private readonly byId: SortedTree<string, Token>,
    /** Whether every request needs a token. */
    readonly required: boolean,
    private readonly sum = new Checksum(),
  ) {}

  get size(): number {
    return this.byId.size;
  }

  /** Whether there is a root token. */
  get hasRoot(): boolean {
    return this.byId.has(rootTokenId);
  }

  /** Covers all tokens with every field, and the switch. */
  get checksum(): Hash64 {
    const sum = this.sum.clone();
    if (this.required) {
      sum.add(new EntryHasher(hashDomains.required).finish());
    }
    return sum.value();
  }

  find(id: string): Token | undefined {
    return this.byId.get(id);
  }

  /** The token that the actor of a command names, by its id or by {@link rootActorId}. */
  findActor(actorId: string): Token | undefined {
    const token = this.byId.get(actorId);
    if (token !== undefined) {
      return token;
    }
    const root = this.byId.get(rootTokenId);
    return root !== undefined && actorId === rootActorId(root.digest) ? root : undefined;
  }

  /** All tokens, by id. */
  all(): IterableIterator<Token> {
    return this.byId.values();
  }

  /** The tokens that ended {@link endedTokenKeptMs} before a time of day. */
  longEnded(nowMs: number): readonly Token[] {
    return [...this.all()].filter(({ endsMs }) => endsMs !== null && endsMs + endedTokenKeptMs <= nowMs);
  }

  /** Adds a token, or replaces the one with its id. */
  with(token: Token): TokenTable {
    const others = this.without(token.id);
    const sum = others.sum.clone();
    sum.add(hashToken(token));
    return new TokenTable(others.byId.with(token.id, token), this.required, sum);
  }

  without(id: string): TokenTable {
    const token = this.byId.get(id);
    if (token === undefined) {
      return this;
    }
    const rest = this.byId.clone();
    rest.delete(id);
    const sum = this.sum.clone();
    sum.subtract(hashToken(token));
    return new TokenTable(rest, this.required, sum);
  }

  requiring(required: boolean): TokenTable {
    return new TokenTable(this.byId, required, this.sum);
  }
}

function hashToken({ id, name, digest, endsMs, rules, binding }: Token): Hash64 {
  const hasher = new EntryHasher(hashDomains.token)
    .text(id)
    .text(name)
    .text(digest)
    .number(endsMs ?? 0);
  hashRules(hasher, rules);
  if (binding !== undefined) {
    hasher.text(binding.issuer).text('group' in binding ? `group ${binding.group}` : `subject ${binding.subject}`);
  }
  return hasher.number(rules.length).finish();
}
