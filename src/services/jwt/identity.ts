import { hash } from 'node:crypto';
import { tokenTextLengthMax } from '../../state-machine/index.js';

const digestLength = 22;

/** Whom a verified JWT stands for. */
export interface Identity {
  /** Its name in the settings. */
  readonly issuer: string;
  readonly subject: string;
  readonly groups: readonly string[];
  /** See {@link identityName}. */
  readonly name: string;
  /** When the JWT expires, in milliseconds since 1970. */
  readonly endsMs: number;
}

/**
 * `ISSUER:SUBJECT` as the name of an actor, different for each subject. It owns leases and idempotency keys, so it depends neither on
 * the JWT nor on the token that gives it its rules.
 */
export function identityName(issuer: string, subject: string): string {
  const escaped = subject.replace(/[^!-$&-~]/g, (unit) => `%${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  const name = `${issuer}:${escaped}`;
  if (name.length < tokenTextLengthMax) {
    return name;
  }
  return `${name.slice(0, tokenTextLengthMax - digestLength - 1)}~${hash('sha256', name, 'base64url').slice(0, digestLength)}`;
}
