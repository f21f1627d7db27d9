import { endedTokenKeptMs, rootActorId, rootTokenId } from '../commands/rights.js';
import type { Need, Rule, Token } from '../commands/rights.js';
import { Checksum, EntryHasher } from '../records/state-checksum.js';
import type { Hash64 } from '../records/state-checksum.js';

/** Distinguishes the hashes of a token and of the switch from those of the other parts of the state. */
const hashDomains = { token: 9, required: 10 } as const;

/** All tokens, and whether requests need one. Never changes: each change has an object of its own. */
export class Rights {
  static readonly none = new Rights(new Map(), false);

  /** @param byId - Ordered by id. */
  private constructor(
    private readonly byId: ReadonlyMap<string, Token>,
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
  tokens(): IterableIterator<Token> {
    return this.byId.values();
  }

  /** The tokens that ended {@link endedTokenKeptMs} before a time of day. */
  longEnded(nowMs: number): readonly Token[] {
    return [...this.tokens()].filter(({ endsMs }) => endsMs !== null && endsMs + endedTokenKeptMs <= nowMs);
  }

  /** Adds a token, or replaces the one with its id. */
  with(token: Token): Rights {
    const others = this.without(token.id);
    const sum = others.sum.clone();
    sum.add(hashToken(token));
    const tokens = [...others.byId, [token.id, token] as const].sort(([left], [right]) => (left < right ? -1 : 1));
    return new Rights(new Map(tokens), this.required, sum);
  }

  without(id: string): Rights {
    const token = this.byId.get(id);
    if (token === undefined) {
      return this;
    }
    const rest = new Map(this.byId);
    rest.delete(id);
    const sum = this.sum.clone();
    sum.subtract(hashToken(token));
    return new Rights(rest, this.required, sum);
  }

  requiring(required: boolean): Rights {
    return new Rights(this.byId, required, this.sum);
  }
}

/** Whether these rules allow what is needed. A lease needs an owner, which rules other than `admin` do not name. */
export function allows(rules: readonly Rule[], need: Need): boolean {
  return rules.some((rule) => covers(rule, need));
}

function covers(rule: Rule, need: Need): boolean {
  if (rule.access === 'admin') {
    return true;
  }
  if ('lease' in need || need.access === 'admin' || (rule.access === 'read' && need.access === 'write')) {
    return false;
  }
  if ('key' in rule) {
    return 'key' in need && need.key === rule.key;
  }
  return ('key' in need ? need.key : need.prefix).startsWith(rule.prefix);
}

function hashToken({ id, name, digest, endsMs, rules }: Token): Hash64 {
  const hasher = new EntryHasher(hashDomains.token)
    .text(id)
    .text(name)
    .text(digest)
    .number(endsMs ?? 0);
  for (const rule of rules) {
    hasher.text(rule.access);
    if ('key' in rule) {
      hasher.text('key').text(rule.key);
    } else if ('prefix' in rule) {
      hasher.text('prefix').text(rule.prefix);
    }
  }
  return hasher.number(rules.length).finish();
}
