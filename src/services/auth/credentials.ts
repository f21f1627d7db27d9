import { createHmac, hash, timingSafeEqual } from 'node:crypto';
import type { Problem } from '../context/problem.js';
import type { Identity } from '../jwt/identity.js';

/** What a request shows: the id of a token and its secret. */
export interface Credentials {
  readonly id: string;
  readonly secret: string;
  /** Whether they come from the session cookie. */
  readonly isCookie: boolean;
  /** If the secret is a JWT: whom it stands for, or why it is invalid. The id is then empty. */
  readonly jwt: Identity | Problem | null;
}

/** The id that nodes use among themselves. No token has it. */
export const joinId = 'join';

/** SHA-256 in hexadecimal digits: what the cluster keeps of a secret. */
export function digestOf(secret: string): string {
  return hash('sha256', secret, 'hex');
}

/** Compares in constant time. */
export function isSecretOf(digest: string, secret: string): boolean {
  return timingSafeEqual(Buffer.from(digest, 'latin1'), Buffer.from(digestOf(secret), 'latin1'));
}

/** Whether the credentials belong to the token with this digest. */
export function provesToken({ secret, isCookie }: Credentials, digest: string): boolean {
  return isSecretOf(digest, secret) || (isCookie && isSecretOf(digestOf(sessionSecretOf(digest)), secret));
}

/** Stands in for a token's secret in the session cookie. Every node can verify it, and it does not reveal the secret (ADR 23). */
export function sessionSecretOf(digest: string, claims = ''): string {
  return createHmac('sha256', digest).update(`raftdb session${claims}`).digest('base64url');
}

/** The secret that nodes show each other if they were given a root token and no join token. */
export function joinSecretFrom(rootSecret: string): string {
  return createHmac('sha256', rootSecret).update('raftdb join token').digest('base64url');
}
