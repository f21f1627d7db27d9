import { randomUUID } from 'node:crypto';
import { PROBLEM_CONTENT_TYPE, problemJson, problemKinds } from '../../../../src/api/problem-kinds.js';
import type { ProblemCode } from '../../../../src/api/problems.js';
import { hasCode, RaftdbError } from '../../../client/src/errors.js';
import type { ForwardedResponse } from '../../../client/src/forwarding/exchange.js';
import { failureOf } from '../exit-codes.js';

/** An error response that the proxy makes itself. */
export class Refusal extends Error {
  constructor(
    readonly code: ProblemCode,
    detail: string,
    readonly headers: Readonly<Record<string, string>> = {},
  ) {
    super(detail);
  }

  /** Callers know only the codes of nodes. A 503 among those promises that nothing was changed. */
  static of(error: unknown): Refusal {
    if (error instanceof Refusal) {
      return error;
    }
    const { message } = failureOf(error);
    if (!(error instanceof RaftdbError)) {
      return new Refusal('INTERNAL', `The proxy has failed, and a write may have happened: ${message}`);
    }
    if (error.mayHaveHappened) {
      return new Refusal('OUTCOME_UNKNOWN', `The write may or may not be applied, now or later. ${message}`);
    }
    return hasCode(error, 'SHUTTING_DOWN')
      ? new Refusal('SHUTTING_DOWN', `${message} Nothing was changed.`)
      : new Refusal('NO_LEADER', `The proxy has reached no node; nothing was changed. ${message}`);
  }

  /** @param givenId - The request's `X-Request-Id`. */
  response(givenId?: unknown): ForwardedResponse & { readonly body: Buffer } {
    const { code, message: detail } = this;
    const { status, title, retryAfter } = problemKinds[code];
    const requestId = typeof givenId === 'string' && /^[!-~]{1,128}$/.test(givenId) ? givenId : randomUUID();
    const headers = {
      'x-request-id': requestId,
      'content-type': PROBLEM_CONTENT_TYPE,
      'cache-control': 'no-store',
      ...(retryAfter !== undefined && { 'retry-after': String(retryAfter[0]) }),
      ...this.headers,
    };
    return { status, headers, body: Buffer.from(problemJson({ status, title, code, detail, requestId })) };
  }
}
