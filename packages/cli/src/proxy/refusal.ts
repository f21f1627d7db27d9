import { randomUUID } from 'node:crypto';
import { PROBLEM_CONTENT_TYPE, problemJson, problemKinds } from '../../../../src/shared/protocol/problem-kinds.js';
import type { ProblemCode } from '../../../../src/shared/protocol/problems.js';
import { hasCode, RaftdbError } from '../../../client/src/errors.js';
import type { ForwardedResponse } from '../../../client/src/forwarding/exchange.js';
import { failureOf } from '../exit-codes.js';
import { inCommands } from '../server-texts.js';

/** Remedies that a node addresses to its client. The proxy's caller cannot follow them. */
const remedies: readonly (readonly [ofNode: RegExp, ofProxy: string])[] = [
  [/Send a token that is valid, .*? token file\./, 'The proxy has no valid token. Give it one with --token-file.'],
  [
    /This port requires HTTPS\. .*? http:\/\/\./,
    'The nodes require HTTPS. Start the proxy with --cacert, or with https:// endpoints.',
  ],
];

/** Points to the proxy's own flags if those are the cause of a node's refusal. */
export function withProxyRemedy(response: ForwardedResponse): ForwardedResponse {
  const { status, body } = response;
  if ((status !== 400 && status !== 401) || !(body instanceof Uint8Array)) {
    return response;
  }
  const text = remedies.reduce((changed, remedy) => changed.replace(...remedy), Buffer.from(body).toString());
  return { ...response, body: Buffer.from(text) };
}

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
      return new Refusal(
        'OUTCOME_UNKNOWN',
        `The write may or may not be applied, now or later. ${inCommands(error.message)}`,
      );
    }
    // The request has timed out in the proxy's queue while the nodes were serving others.
    if (hasCode(error.cause, 'OVERLOADED')) {
      return Refusal.of(error.cause);
    }
    return error.code === 'SHUTTING_DOWN' || error.code === 'OVERLOADED'
      ? new Refusal(error.code, `${message} Nothing was changed.`)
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
