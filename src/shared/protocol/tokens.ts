/** The responses of `/token` and `/rights`. */

export type TokenRule =
  | { readonly access: 'admin' }
  | { readonly access: 'read' | 'write'; readonly prefix: string }
  | { readonly access: 'read' | 'write'; readonly key: string };

/** Whose JWTs get the rules of a token. `issuer` is a name in `--jwt-issuers`. */
export type TokenBinding = { readonly issuer: string } & ({ readonly subject: string } | { readonly group: string });

/** A token without its secret. */
export interface TokenInfo {
  readonly id: string;
  readonly name: string;
  readonly rules: readonly TokenRule[];
  /** When it expires, in ISO 8601; null: never. */
  readonly ends: string | null;
  /** Only for a token that has no secret. */
  readonly binding?: TokenBinding | undefined;
  /** Only for the revoked token of a subject, which remains so that the subject does not get the token of a group. */
  readonly revoked?: true;
  /** Only from `/token/self` for a JWT: `ISSUER:SUBJECT`, as history and audit name it. */
  readonly identity?: string;
  /** Only from `/token/self`, and only if the cluster also serves clients without a token. */
  readonly tokensRequired?: false;
}

export interface CreatedToken extends TokenInfo {
  /** What clients send: the id, a dot and the secret. Empty for a token with a binding. */
  readonly token: string;
}

export interface TokenList {
  readonly tokens: readonly TokenInfo[];
}

/** `GET /rights`. */
export interface AuthStatus {
  readonly required: boolean;
  readonly hasRootToken: boolean;
  /** `refused` is null for a node that did not respond. */
  readonly nodes: readonly { readonly id: string; readonly refused: readonly Visitor[] | null }[];
}

/** A client that would be refused if tokens were required. */
export interface Visitor {
  /** Address that the request came from. */
  readonly from: string;
  /** Method and route of its last request. */
  readonly request: string;
  /** Name of its token; null: it had none that is known. */
  readonly token: string | null;
  readonly count: number;
  /** Time of day of its last request. */
  readonly last: string;
}

/** What raftdb uses of the discovery document of an issuer. */
export interface ProviderMetadata {
  readonly issuer: string;
  readonly authorization_endpoint?: string;
  readonly token_endpoint?: string;
}

/** An issuer at which people can sign in to the console. */
export interface SignInProvider {
  readonly name: string;
  readonly clientId: string;
  readonly scope: string;
  /** Null if the node has never reached it. */
  readonly metadata: ProviderMetadata | null;
}

/** Whether a text is the secret of the root token without its ID, as `--root-token-file` has it: 32 characters or more, which may be dots. */
export function isBareRootSecret(text: string): boolean {
  const hasId = /^((root|join)\..{32,}|[\w-]{12}\.[\w-]{43})$/.test(text);
  const isJwt = /^e[wy][\w-]{18,}\.e[wy][\w-]+\.[\w-]+$/.test(text);
  return text.length >= 32 && !hasId && !isJwt;
}
