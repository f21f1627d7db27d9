import { expiryHeader, logTimeHeader } from '../../../../src/shared/protocol/expiry.js';
import { retentionMarginMs } from '../../../../src/shared/protocol/retries.js';
import { SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import { assert } from '../../../../src/shared/lib/assert.js';
import { durationMs } from '../../../../src/shared/lib/duration.js';
import { RaftdbError } from '../errors.js';
import type { Signal } from '../lifetime/signals.js';
import { clusterIdHeader } from '../requests/call.js';
import type { Call, Method } from '../requests/call.js';
import type { Requester } from '../requests/requester.js';
import { maintainsLease } from '../requests/routes.js';
import type { ProxiedRoute } from '../requests/routes.js';
import { isFromNode } from '../requests/verdict.js';
import type { HttpAnswer } from '../transport/transport.js';
import { Target } from './target.js';
import { withMember } from './with-member.js';

type Headers = Readonly<Record<string, string>>;

/** A request of the HTTP API, as another program has sent it. */
export interface ForwardedRequest {
  readonly route: ProxiedRoute;
  readonly method: Method;
  /** Path and query. */
  readonly target: string;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: Uint8Array;
  /** Must abort when the caller has disconnected, or has got its response. */
  readonly signal: Signal;
  /** Reads a node's large response once there is memory for it. @param length - Null if it is unknown. */
  readonly collect: (chunks: AsyncIterable<Uint8Array>, length: number | null) => Promise<Buffer>;
}

export interface ForwardedResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Uint8Array | AsyncIterable<Uint8Array>;
}

export interface WholeResponse extends ForwardedResponse {
  readonly body: Uint8Array;
}

/** `Accept` is not among them, because it selects only the form of a watch. */
const requestHeaders = [
  ...['content-type', 'content-encoding', 'if-match', 'if-none-match', 'last-event-id'],
  ...['idempotency-age', 'idempotency-retention', expiryHeader, clusterIdHeader, 'raftdb-last-attempt'],
  ...['x-request-id', 'traceparent', 'tracestate'],
];

const responseHeaders = [
  ...['content-type', 'content-length', 'etag', 'cache-control', 'retry-after', 'www-authenticate', 'x-request-id'],
  ...['content-security-policy', 'x-content-type-options', 'x-accel-buffering', clusterIdHeader],
  ...['consistency', 'revision', 'served-by', 'last-contact-ms', 'known-leader', 'encoding'].map(
    (name) => `raftdb-${name}`,
  ),
];

/** The default `timeout` of a node. An attempt with a longer one would pass for lost. */
const attemptTimeoutMsMax = 5000;

/** A call lasts this much longer than its `timeout`, so that the node's own refusal can arrive. */
const refusalMs = 1000;

/** One forwarded request: what its calls have in common, and the responses that they have got. */
export class Exchange {
  readonly target: Target;
  readonly call: Omit<Call, 'kind'> & { readonly headers: Headers; readonly signal: Signal };
  /** When the attempt was sent that succeeded last, by `Runtime.nowMs()`. */
  sentMs = 0;
  private success: HttpAnswer | undefined;
  private readonly refusals = new WeakMap<RaftdbError, HttpAnswer>();
  private readonly collected = new WeakMap<HttpAnswer, Uint8Array>();

  constructor(
    readonly requester: Requester,
    readonly request: ForwardedRequest,
  ) {
    const { method, body, signal } = request;
    const given = Target.parse(request.target);
    const askedMs = given.durationMs('timeout');
    const timeoutMs = askedMs === null ? requester.timeoutMs : askedMs + refusalMs;
    const limited = (askedMs ?? 0) > attemptTimeoutMsMax ? given.without('timeout') : given;
    // The caller could not follow a redirect, since it has neither the token nor the certificates.
    this.target = limited.isSet('redirect') ? limited.without('redirect') : limited;
    const headers = pick(requestHeaders, (name) => request.headers[name]);
    const ownKey = request.headers['idempotency-key'] as string | undefined;
    const retention = headers['idempotency-retention'];
    // The caller does not count the retries that are made on its behalf.
    if ((durationMs(retention ?? '') ?? Infinity) < timeoutMs + retentionMarginMs) {
      delete headers['idempotency-retention'];
    }
    this.call = {
      method,
      path: this.target.text,
      body: body.length === 0 ? undefined : body,
      headers,
      signal,
      timeoutMs,
      idempotencyKey: ownKey,
      usesNodeRetention: retention === undefined && (ownKey !== undefined || this.hasOwnExpiry),
      readBody: this.readBody.bind(this),
      onResponse: this.record.bind(this),
    };
  }

  get hasOwnExpiry(): boolean {
    return this.request.headers[expiryHeader] !== undefined;
  }

  /** Whether a watch says after which revision it begins. */
  get hasOwnCursor(): boolean {
    return this.target.has('since') || Boolean(this.call.headers['last-event-id']);
  }

  /** Performs a call, and returns its whole response. */
  async send(call: Pick<Call, 'kind'> & Partial<Call>): Promise<WholeResponse> {
    const sent = { ...this.call, ...call };
    // The operation of a batched call makes its response.
    return (await this.requester.parsed<WholeResponse | null>(sent, () => null)) ?? this.lastSuccess();
  }

  /** The headers of the last successful response, which may be that of a batch. */
  successHeaders(): Headers {
    assert(this.success !== undefined, 'a call has succeeded');
    return this.headersOf(this.success);
  }

  lastSuccess(): WholeResponse {
    assert(this.success !== undefined, 'a call has succeeded');
    return this.responseOf(this.success);
  }

  /** The response of a node that an error stands for; null if the error is the client's own. */
  refusalOf(error: unknown): ForwardedResponse | null {
    if (!(error instanceof RaftdbError)) {
      return null;
    }
    const refusal = this.refusals.get(error);
    if (refusal !== undefined) {
      return this.responseOf(refusal);
    }
    // The client wraps a refusal if another attempt is still uncertain. That of a lock or lease tells the caller what to do all the same.
    const { cause, code } = error;
    const wrapped = cause instanceof RaftdbError && cause.code === code ? this.refusals.get(cause) : undefined;
    const { route } = this.request;
    if (wrapped === undefined || !(route.proxyKind === 'lock' || maintainsLease(route))) {
      return null;
    }
    const response = this.responseOf(wrapped);
    return { ...response, body: withMember(response.body, 'mayHaveHappened', true) };
  }

  headersOf(response: HttpAnswer): Headers {
    const names = this.hasOwnExpiry ? [...responseHeaders, logTimeHeader] : responseHeaders;
    return pick(names, (name) => response.header(name));
  }

  private async readBody(response: HttpAnswer): Promise<string> {
    const length = response.header('content-length');
    if (length !== null && Number(length) <= SMALL_BODY_BYTES) {
      return response.text();
    }
    const body = await this.request.collect(response.bytes(), length === null ? null : Number(length));
    this.collected.set(response, body);
    // The client parses only refusals and the grant of a lock.
    return response.status < 300 && body.length > SMALL_BODY_BYTES ? '' : body.toString();
  }

  private record(response: HttpAnswer | undefined, error: RaftdbError | null, sentMs: number): void {
    if (error === null) {
      this.success = response;
      this.sentMs = sentMs;
    } else if (response !== undefined && isFromNode(error)) {
      this.refusals.set(error, response);
    }
  }

  private responseOf(response: HttpAnswer): WholeResponse {
    const body = response.received ?? this.collected.get(response);
    assert(body !== undefined, 'the transport keeps the bytes of a response');
    return { status: response.status, headers: this.headersOf(response), body };
  }
}

function pick(names: readonly string[], valueOf: (name: string) => unknown): Record<string, string> {
  const picked: Record<string, string> = {};
  for (const name of names) {
    const value = valueOf(name);
    if (typeof value === 'string') {
      picked[name] = value;
    }
  }
  return picked;
}
