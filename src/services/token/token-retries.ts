import { createHmac } from 'node:crypto';
import type { Idempotency, TokenTable, Token } from '../../state-machine/index.js';
import { isSecretOf } from '../auth/credentials.js';
import { Problem } from '../context/problem.js';

/** Recognizes the attempts of one change of tokens by its Idempotency-Key (ADR 23). */
export class TokenRetries {
  constructor(
    readonly idempotency: Idempotency,
    /** Known only to who has both the caller's secret and the Idempotency-Key. Neither is stored. */
    private readonly seed: string,
  ) {}

  /** The secret of a token that an attempt creates. Ids are random, so a revoked secret never comes back. */
  secretOf(id: string): string {
    return createHmac('sha256', this.seed).update(`raftdb token ${id}`).digest('base64url');
  }

  /** The unexpired tokens of this name that attempts have created. */
  created(tokens: TokenTable, name: string): Token[] {
    return [...tokens.all()].filter(
      (token) =>
        token.name === name &&
        (token.endsMs ?? Infinity) > Date.now() &&
        isSecretOf(token.digest, this.secretOf(token.id)),
    );
  }
}

/** A retry must not report a state that no longer holds, such as that tokens are required. */
export function supersededProblem(): Problem {
  return new Problem(
    'IDEMPOTENCY_KEY_REUSED',
    'This request was already applied, and its result has since changed or cannot be shown again. To apply it once more, use a new Idempotency-Key.',
  );
}
