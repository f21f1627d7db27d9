import type { LeaseId } from './lifetimes.js';

/** What a token may do with keys; `write` includes `read`. */
export type Access = 'read' | 'write';

/** One key, or all keys that begin with a prefix. */
export type KeyScope = { readonly key: string } | { readonly prefix: string };

/** What a token allows. `admin` allows everything, members, backups and tokens included. */
export type Rule = { readonly access: 'admin' } | ({ readonly access: Access } & KeyScope);

/**
 * What a request takes.
 *
 * - Access to one key, or to every key with a prefix.
 * - `admin`.
 * - `lease`: to be the owner of this lease.
 */
export type RequiredPermission = Rule | { readonly lease: LeaseId };

/** Whose JWTs get the rules of a token. `issuer` is a name in the settings of the nodes. */
export type Binding = { readonly issuer: string } & ({ readonly subject: string } | { readonly group: string });

/** What authenticates a client. */
export interface Token {
  /** 1 to {@link tokenIdLengthMax} letters, digits, hyphens and underscores. */
  readonly id: string;
  /** Chosen by an operator. Several tokens may share a name: their clients are one to leases and idempotency keys. */
  readonly name: string;
  /** SHA-256 of the secret, in 64 hexadecimal digits. */
  readonly digest: string;
  /** At least one. */
  readonly rules: readonly Rule[];
  /** Time of day at which it ends, in milliseconds since 1970; null: never. */
  readonly endsMs: number | null;
  /** In place of a secret: `digest` is then only the key of session cookies. Needs `bindingLevel`. */
  readonly binding?: Binding;
}

export const tokenIdLengthMax = 64;
export const tokensMax = 10_000;
export const rulesPerTokenMax = 100;

/** Id and name of the token that allows everything and is given to the nodes as a file. */
export const rootTokenId = 'root';

/**
 * Identifies one particular root token as the actor of a command. Its plain id survives a reset, so a lagging node could
 * otherwise write for the former one. No token id contains a dot.
 */
export function rootActorId(digest: string): string {
  return `${rootTokenId}.${digest.slice(0, 16)}`;
}

/** A token stays for this long after its end, so that the wrong clock of one leader removes none. In milliseconds. */
export const endedTokenKeptMs = 24 * 3_600_000;

/**
 * A change of tokens and rights. Needs `authLevel`.
 *
 * - `root`: sets the root token if there is none, or if it `replaces` the present one. In a store that was never written, tokens are
 *   required from then on. Nodes propose it themselves.
 * - `create`: adds a token. Its id is not in use.
 * - `change`: gives a token other rules.
 * - `remove`: deletes a token.
 * - `require`: says whether every request needs a token.
 * - `expire`: deletes tokens that ended {@link endedTokenKeptMs} before this time of day. Leaders propose it themselves.
 */
export type AuthCommand = { readonly kind: 'rights' } & (
  | { readonly step: 'root'; readonly digest: string; readonly replaces: boolean }
  | { readonly step: 'create'; readonly token: Token }
  | { readonly step: 'change'; readonly id: string; readonly rules: readonly Rule[] }
  | { readonly step: 'remove'; readonly id: string }
  | { readonly step: 'require'; readonly required: boolean }
  | { readonly step: 'expire'; readonly nowMs: number }
);

/**
 * Why a change of tokens was refused.
 *
 * - `unknown`: there is no such token.
 * - `taken`: the id is in use.
 * - `full`: there are {@link tokensMax} tokens.
 * - `root`: the root token cannot be changed or removed, only replaced by a file.
 * - `noRoot`: without a root token nobody could come in any more.
 */
export type AuthRefusal = 'unknown' | 'taken' | 'full' | 'root' | 'noRoot';
