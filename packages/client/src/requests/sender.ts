import { expiryHeader, logTimeHeader } from '../../../../src/api/expiry.js';
import { retentionMarginMs } from '../../../../src/api/retries.js';
import type { ErrorCode } from '../errors.js';
import type { JsonFormat } from '../json-format.js';
import type { Scope } from '../lifetime/scope.js';
import { NotSentError } from '../transport/transport.js';
import type { HttpAnswer, HttpRequest, ScopedRequest, ScopedTransport } from '../transport/transport.js';
import { isWrite, routeOf } from './call.js';
import type { AttemptReport, Call } from './call.js';
import { isClockRefusal } from './clock-refusal.js';
import type { Deadline } from './deadline.js';
import type { LogClock } from './expiry.js';
import type { Failover } from './failover/failover.js';
import { TrackedAttempt } from './failover/tracked-attempt.js';
import { rulesOf } from './kinds.js';
import { TokenSource } from './token-source.js';
import type { TokenProvider } from './token-source.js';
import { Upload } from './upload.js';
import { verdictOf } from './verdict.js';
import type { Failure, Verdict } from './verdict.js';

/** A wrong clock costs the idle connections at most this often, or each call of a burst would close those of the others. */
const idleKeptMs = 2000;

export interface SenderOptions {
  readonly transport: ScopedTransport;
  readonly json: JsonFormat;
  /** Sent with every request. */
  readonly headers: Readonly<Record<string, string>>;
  /** For a token that changes. */
  readonly tokenProvider?: TokenProvider | undefined;
  readonly onAttempt: ((report: AttemptReport) => void) | undefined;
}

/** Reads the body of a successful response. Null: the caller reads it later, without a limit on its duration. */
export type Parser = ((text: string, response: HttpAnswer) => unknown) | null;

export interface Attempt {
  readonly call: Call;
  readonly parser: Parser;
  readonly deadline: Deadline;
  readonly endpoint: URL;
  /** From 1. */
  readonly number: number;
  /** How many earlier attempts of the call were abandoned or timed out. */
  readonly silentAttempts: number;
  /** By `Runtime.nowMs()`. */
  readonly sentMs: number;
  /** The value of `Raftdb-Expiry`; undefined for a read. */
  readonly expiry: string | undefined;
  /** The codes with which this attempt may merely prepare the next one. That is no failure, and is not reported. */
  readonly preparatoryCodes: readonly ErrorCode[];
}

export interface Success {
  readonly attempt: Attempt;
  readonly response: HttpAnswer;
  readonly body: unknown;
}

export interface Failed extends Verdict {
  /** The attempt cannot have taken effect before this time. */
  readonly effectiveFromMs: number;
  /** For how long an upload had signs of life from its node; 0 for other calls. */
  readonly aliveMs: number;
  /** The node has refused a token that is no longer the current one. */
  readonly isTokenReplaced?: boolean;
  /** The node's clock disagrees with the client's on whether the JWT is valid. */
  readonly isClockRefusal?: boolean;
  /** It was ended early, in favor of a node that responds. */
  readonly isAbandoned?: boolean;
}

/** What an attempt had when it ended. */
interface Exchange {
  readonly response?: HttpAnswer | undefined;
  readonly upload?: Upload | null;
  readonly tracked?: TrackedAttempt | null;
}

/** Sends single attempts. */
export class Sender {
  private readonly tokens: TokenSource | undefined;
  private keepsIdleUntilMs = -Infinity;

  constructor(
    private readonly scope: Scope,
    private readonly options: SenderOptions,
    private readonly clock: LogClock,
    private readonly failover: Failover | null,
  ) {
    this.tokens = options.tokenProvider && new TokenSource(scope, options.tokenProvider);
  }

  /** Rejects only with an error of `onAttempt`. */
  send(attempt: Attempt): Promise<Success | Failed> {
    return this.tokens === undefined ? this.transmit(attempt) : this.sendWithToken(attempt, this.tokens);
  }

  private async sendWithToken(attempt: Attempt, tokens: TokenSource): Promise<Success | Failed> {
    const { call, deadline } = attempt;
    const { runtime } = this.scope;
    const limitMs = (): number => Math.min(deadline.silenceMs, deadline.limitsAt(runtime.nowMs()).wholeMs);
    let token: string;
    try {
      token = await tokens.current(limitMs(), call.signal);
      // A retry must not outlast its idempotency record, and the process may have been frozen during the wait.
      if (this.scope.isEnded || call.signal?.aborted === true || (deadline.isUncertain && !deadline.allows(0))) {
        throw new NotSentError(new Error('the call ended while it waited for its token'));
      }
    } catch (thrown) {
      return this.fail(attempt, { kind: 'network', thrown, isAborted: false });
    }
    const headers = { ...call.headers, authorization: `Bearer ${token}` };
    const result = await this.transmit({ ...attempt, call: { ...call, headers }, sentMs: runtime.nowMs() });
    const isRefused = 'error' in result && result.error.code === 'UNAUTHENTICATED';
    return isRefused ? { ...result, isTokenReplaced: await tokens.isReplaced(token, limitMs(), call.signal) } : result;
  }

  private async transmit(attempt: Attempt): Promise<Success | Failed> {
    const { call, parser } = attempt;
    const tracked = this.track(attempt);
    const upload = typeof call.body === 'function' ? this.startUpload(attempt, call.body) : null;
    let response: HttpAnswer | undefined;
    let result: Success | Failure;
    try {
      response = await this.options.transport.send(this.requestOf(attempt, upload, tracked?.signal));
      tracked?.settle(response.status < 500);
      if (attempt.expiry !== undefined) {
        this.clock.noteHeader(response.header(logTimeHeader), attempt.sentMs);
      }
      const text = parser === null && response.status < 300 ? '' : await response.text();
      result = resultOf(attempt, response, text, this.options.json);
    } catch (thrown) {
      result = upload?.sourceFailure ?? { kind: 'network', thrown, isAborted: call.signal?.aborted === true };
    } finally {
      upload?.end();
    }
    return this.conclude(attempt, result, { response, upload, tracked });
  }

  private track(attempt: Attempt): TrackedAttempt | null {
    const { failover, scope } = this;
    return failover !== null && rulesOf(attempt.call).ifLost !== 'wait'
      ? new TrackedAttempt(attempt, failover, scope.runtime)
      : null;
  }

  private conclude(attempt: Attempt, result: Success | Failure, exchange: Exchange): Success | Failed {
    const { tracked } = exchange;
    tracked?.settle(false);
    // A stream still has to end with its call.
    if ('kind' in result || attempt.parser !== null) {
      tracked?.detach();
    }
    return 'kind' in result ? this.fail(attempt, result, exchange) : this.succeed(result);
  }

  private succeed(success: Success): Success {
    this.report(success.attempt, success.response.status, null);
    return success;
  }

  private fail(attempt: Attempt, failure: Failure, { response, upload, tracked }: Exchange = {}): Failed {
    const { call, endpoint, sentMs } = attempt;
    const effectiveFromMs = upload?.completedMs ?? sentMs;
    const canTakeEffect = isWrite(call) && effectiveFromMs !== Infinity;
    const verdict = verdictOf(failure, { origin: endpoint.origin, canTakeEffect });
    call.onFailure?.(verdict.error);
    if (!attempt.preparatoryCodes.includes(verdict.error.code)) {
      this.report(attempt, response?.status ?? null, verdict.error.code);
    }
    return {
      ...verdict,
      effectiveFromMs,
      aliveMs: upload?.aliveMs ?? 0,
      isAbandoned: tracked?.isAbandoned === true,
      isClockRefusal: this.noteClockRefusal(attempt, verdict),
    };
  }

  /** @returns Whether the verdict is one. */
  private noteClockRefusal({ call, endpoint, number }: Attempt, { error }: Verdict): boolean {
    const authorization = call.headers?.authorization ?? this.options.headers.authorization ?? '';
    const isRefusal = isClockRefusal(error, { authorization, waitMs: call.waitMs ?? 0 }, this.scope.runtime.dateMs());
    const nowMs = this.scope.runtime.nowMs();
    // A load balancer picks a node for each connection. The first retry spares the idle ones, which may lead to other nodes.
    if (isRefusal && number > 1 && nowMs >= this.keepsIdleUntilMs) {
      this.options.transport.closeIdle?.(endpoint);
      // A node that names its time also closes the connection, so those that become idle from now on lead to other nodes.
      this.keepsIdleUntilMs = 'nodeTime' in error.details ? nowMs + idleKeptMs : nowMs;
    }
    return isRefusal;
  }

  private startUpload({ call, deadline, endpoint }: Attempt, open: () => AsyncIterable<Uint8Array>): Upload {
    const { transport, headers } = this.options;
    const probe = async (signal: AbortSignal): Promise<boolean> => {
      const limits = { patienceMs: deadline.silenceMs, wholeMs: deadline.silenceMs };
      const request = { method: 'GET', base: endpoint, path: '/livez', headers, body: null, signal, ...limits };
      const response = await transport.send(request);
      await response.text();
      return response.status < 500;
    };
    return new Upload(this.scope.child(call.signal), { open, probe, deadline });
  }

  private requestOf(
    { call, parser, deadline, endpoint, sentMs, expiry }: Attempt,
    upload: Upload | null,
    signal: ScopedRequest['signal'] = call.signal ?? null,
  ): ScopedRequest {
    const { method, path, body } = call;
    const { patienceMs, wholeMs } = deadline.limitsAt(sentMs);
    const request = {
      method,
      base: endpoint,
      path,
      headers: this.headersOf(call, deadline, expiry),
      body: typeof body === 'function' ? null : wholeBodyOf(body),
      signal,
      patienceMs,
      wholeMs: parser === null ? null : wholeMs,
    };
    return upload === null ? request : { ...request, ...upload.request };
  }

  private headersOf(call: Call, deadline: Deadline, expiry: string | undefined): HttpRequest['headers'] {
    const { headers, idempotencyKey, usesNodeRetention } = call;
    if (expiry === undefined) {
      return headers === undefined ? this.options.headers : { ...this.options.headers, ...headers };
    }
    if (idempotencyKey === undefined) {
      return { [expiryHeader]: expiry, ...this.options.headers, ...headers };
    }
    const all: Record<string, string> = { 'idempotency-key': idempotencyKey, [expiryHeader]: expiry };
    if (usesNodeRetention !== true) {
      all['idempotency-retention'] = secondsOf(deadline.retentionMs);
    }
    // A node with a shorter retention than the default refuses a retry that it may not recognize. The age also tells it that a batch
    // cannot be split any more.
    const { uncertainMs } = deadline;
    if (uncertainMs > retentionMarginMs || (rulesOf(call).isOptional === true && deadline.isUncertain)) {
      all['idempotency-age'] = secondsOf(uncertainMs);
    }
    return Object.assign(all, this.options.headers, headers);
  }

  private report({ call, endpoint, number, sentMs }: Attempt, status: number | null, code: string | null): void {
    const { onAttempt } = this.options;
    // An attempt that the program ended itself says nothing about the node.
    if (onAttempt === undefined || rulesOf(call).isUnreported === true || call.signal?.aborted === true) {
      return;
    }
    const ms = this.scope.runtime.nowMs() - sentMs;
    const { method, path } = call;
    onAttempt({ method, route: routeOf(path), endpoint: endpoint.origin, attempt: number, status, code, ms });
  }
}

/** Bytes travel as an iterable, which every transport takes. */
function wholeBodyOf(body: string | Uint8Array | undefined): HttpRequest['body'] {
  if (typeof body !== 'object') {
    return body ?? null;
  }
  return {
    whole: body,
    async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void> {
      yield await Promise.resolve(body);
    },
  };
}

function resultOf(attempt: Attempt, response: HttpAnswer, text: string, json: JsonFormat): Success | Failure {
  const { status } = response;
  if (status >= 300) {
    return { kind: 'status', status, retryAfter: response.header('retry-after'), text, json };
  }
  try {
    return { attempt, response, body: attempt.parser?.(text, response) };
  } catch (thrown) {
    return { kind: 'body', text, thrown };
  }
}

function secondsOf(ms: number): string {
  return `${Math.ceil(ms / 1000)}s`;
}
