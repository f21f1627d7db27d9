import type { LeaseId } from './lifetimes.js';

/** What a token may do with keys; `write` includes `read`. */
export type Access = 'read' | 'write';

/** One key, or all keys that begin with a prefix. */
export type KeyScope = { readonly key: string } | { readonly prefix: string };

/** What a token allows. `admin` allows everything, members, backups and tokens included. */
export type Rule = { readonly access: 'admin' } | ({ readonly access: Access } & KeyScope);

/**
 * A permission that a request requires.
 *
 * - Access to one key, or to every key with a prefix.
 * - `admin`.
 * - `lease`: ownership of this lease.
 */
export type RequiredPermission = Rule | { readonly lease: LeaseId };

/** The subject or group whose JWTs get the rules of a token. `issuer` is the name of an issuer in the node settings. */
export type Binding = { readonly issuer: string } & ({ readonly subject: string } | { readonly group: string });

/** A client's credential and the permissions that it grants. */
export interface Token {
  /** 1 to {@link tokenIdLengthMax} letters, digits, hyphens and underscores. */
  readonly id: string;
  /** Chosen by an operator. Tokens that share a name count as one client for leases and idempotency keys. */
  readonly name: string;
  /** SHA-256 of the secret, in 64 hexadecimal digits. */
  readonly digest: string;
  /** At least one. */
  readonly rules: readonly Rule[];
  /** Wall-clock time of expiry, in milliseconds since the Unix epoch; null if the token never expires. */
  readonly endsMs: number | null;
  /** Replaces the secret: `digest` then serves only as the key for session cookies. Requires `bindingLevel`. */
  readonly binding?: Binding;
}

export const tokenIdLengthMax = 64;
export const tokensMax = 10_000;
export const rulesPerTokenMax = 100;

/** Id and name of the token that allows everything and is given to the nodes as a file. */
export const rootTokenId = 'root';

/**
 * Identifies one particular root token as the actor of a command. The plain id is the same after a reset, so a lagging
 * node could otherwise write on behalf of the previous root token. No token id contains a dot.
 */
export function rootActorId(digest: string): string {
  return `${rootTokenId}.${digest.slice(0, 16)}`;
}

/** How long an expired token is retained, in milliseconds, so that one leader with a wrong clock deletes none. */
export const endedTokenKeptMs = 24 * 3_600_000;

/**
 * A change to tokens or permissions. Requires `authLevel`.
 *
 * - `root`: sets the root token if there is none, or if it `replaces` the current one. In a store that was never
 *   written to, it also enables authentication. Proposed internally by nodes.
 * - `create`: adds a token. Its id must be unused.
 * - `change`: replaces the rules of a token.
 * - `remove`: deletes a token. From `unbindLevel` on, the last one of a subject stays as a revoked one.
 * - `unbind`: deletes a token in any case. Requires `unbindLevel`.
 * - `require`: sets whether every request requires a token.
 * - `expire`: removes tokens that expired {@link endedTokenKeptMs} before the wall-clock time `nowMs`. Proposed
 *   internally by leaders.
 */
export type AuthCommand = { readonly kind: 'rights' } & (
  | { readonly step: 'root'; readonly digest: string; readonly replaces: boolean }
  | { readonly step: 'create'; readonly token: Token }
  | { readonly step: 'change'; readonly id: string; readonly rules: readonly Rule[] }
  | { readonly step: 'remove' | 'unbind'; readonly id: string }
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
 * - `noRoot`: requiring tokens without a root token would lock everyone out.
 */
export type AuthRefusal = 'unknown' | 'taken' | 'full' | 'root' | 'noRoot';
