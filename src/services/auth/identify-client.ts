import { rootActorId, rootTokenId } from '../../state-machine/index.js';
import type { KeyValueStore, Token } from '../../state-machine/index.js';
import type { Client } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import type { Identity } from '../jwt/identity.js';
import { BoundTokens } from './bound-tokens.js';
import { digestOf, isSecretOf, provesToken, sessionSecretOf } from './credentials.js';
import type { Credentials } from './credentials.js';

/** Whose credentials these are, by the tokens that this node knows now. */
export function identifyClient(credentials: Credentials, store: KeyValueStore): Client | null {
  const { tokens } = store.peek().auth;
  const { jwt } = credentials;
  if (jwt !== null) {
    return jwt instanceof Problem ? null : boundClient(BoundTokens.of(tokens).find(jwt), jwt);
  }
  const token = tokens.find(credentials.id);
  if (token?.binding !== undefined) {
    return credentials.isCookie ? sessionClient(token, credentials.secret) : null;
  }
  if (token === undefined || !provesToken(credentials, token.digest)) {
    return null;
  }
  const { id, name, digest } = token;
  const actorId = id === rootTokenId ? rootActorId(digest) : id;
  return { tokenId: id, tokenName: name, digest, actorId };
}

/** The secret of the session cookie for a JWT. It names the subject and expires with the JWT, which it does not reveal. */
export function jwtSessionSecret({ tokenName, digest, jwt }: Client): string {
  const claims = `${Buffer.from(tokenName).toString('base64url')}~${jwt?.endsMs ?? 0}`;
  return `${claims}~${sessionSecretOf(digest, claims)}`;
}

function sessionClient(token: Token, secret: string): Client | null {
  const [name = '', endsMs] = secret.split('~');
  const client = boundClient(token, { name: Buffer.from(name, 'base64url').toString(), endsMs: Number(endsMs) });
  return client !== null && isSecretOf(digestOf(jwtSessionSecret(client)), secret) ? client : null;
}

function boundClient(token: Token | undefined, { name, endsMs }: Pick<Identity, 'name' | 'endsMs'>): Client | null {
  if (token === undefined) {
    return null;
  }
  const { id, digest } = token;
  return { tokenId: id, tokenName: name, digest, actorId: id, jwt: { boundName: token.name, endsMs } };
}
