import { createHmac } from 'node:crypto';
import { credentialsOf, digestOf, isSecretOf } from '../auth/credentials.js';
import { Problem } from '../../http/index.js';
import type { ApiRequest } from '../../http/index.js';
import { idempotencyOf } from '../../http/routes/shared/idempotency.js';
import type { Idempotency, Rights, Token } from '../../state-machine/index.js';

/** Recognizes the attempts of one change of tokens by its Idempotency-Key (ADR 23). */
export class TokenRetries {
  private constructor(
    readonly idempotency: Idempotency,
    /** Known only to who has both the caller's secret and the Idempotency-Key. Neither is stored. */
    private readonly seed: string,
  ) {}

  /**
   * Null if the request has no Idempotency-Key. Any key is accepted, and different requests may share one: older nodes ignore the
   * header on these routes.
   *
   * @throws Problem INVALID_PARAMETER.
   */
  static of(request: ApiRequest, resource: string, retentionMs: number): TokenRetries | null {
    const key = String(request.headers['idempotency-key'] ?? '');
    const headers = { ...request.headers, 'idempotency-key': key === '' ? undefined : digestOf(key) };
    const idempotency = idempotencyOf({ ...request, headers }, { resource, condition: null, retentionMs });
    const caller = credentialsOf(request);
    if (idempotency === null || caller === null) {
      return null;
    }
    const attempt = `${idempotency.fingerprint} ${key}`;
    return new TokenRetries({ ...idempotency, key: digestOf(attempt) }, `${attempt} ${caller.secret}`);
  }

  /** The secret of a token that an attempt creates. Ids are random, so a revoked secret never comes back. */
  secretOf(id: string): string {
    return createHmac('sha256', this.seed).update(`raftdb token ${id}`).digest('base64url');
  }

  /** The unexpired tokens of this name that attempts have created. */
  created(rights: Rights, name: string): Token[] {
    return [...rights.tokens()].filter(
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
