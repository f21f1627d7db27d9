import { logTimeHeader } from '../../../../../src/shared/protocol/expiry.js';
import type { JsonFormat } from '../../json-format.js';
import type { Scope } from '../../lifetime/scope.js';
import { NotSentError } from '../../transport/transport.js';
import type { HttpAnswer, ScopedTransport } from '../../transport/transport.js';
import { isWrite } from '../call.js';
import type { TrackedAttempt } from '../failover/tracked-attempt.js';
import { verdictOf } from '../verdict.js';
import type { Failure } from '../verdict.js';
import type { Attempt, Failed, Result, Success } from './attempt.js';
import type { LogClock } from './expiry.js';
import { requestOf } from './request-of.js';
import { TokenSource } from './token-source.js';
import type { TokenProvider } from './token-source.js';
import { Upload } from './upload.js';

export interface SenderOptions {
  readonly transport: ScopedTransport;
  readonly json: JsonFormat;
  /** Sent with every request. */
  readonly headers: Readonly<Record<string, string>>;
  /** For a token that changes. */
  readonly tokenProvider?: TokenProvider | undefined;
}

/** Sends single attempts. */
export class Sender {
  private readonly tokens: TokenSource | undefined;

  constructor(
    private readonly scope: Scope,
    private readonly options: SenderOptions,
    private readonly clock: LogClock,
  ) {
    this.tokens = options.tokenProvider && new TokenSource(scope, options.tokenProvider);
  }

  /** Never rejects. */
  send(attempt: Attempt, tracked?: TrackedAttempt): Promise<Result> {
    return this.tokens === undefined
      ? this.transmit(attempt, tracked)
      : this.sendWithToken(attempt, this.tokens, tracked);
  }

  private async sendWithToken(attempt: Attempt, tokens: TokenSource, tracked?: TrackedAttempt): Promise<Result> {
    const { call, deadline } = attempt;
    const { runtime } = this.scope;
    const limitMs = (): number => Math.min(deadline.silenceMs, deadline.limitsAt(runtime.nowMs()).wholeMs);
    let token: string;
    try {
      token = attempt.token ?? (await tokens.current(limitMs(), call.signal));
      // A retry must not outlast its idempotency record, and the process may have been frozen during the wait.
      if (this.scope.isEnded || call.signal?.aborted === true || (deadline.isUncertain && !deadline.allows(0))) {
        throw new NotSentError(new Error('the call ended while it waited for its token'));
      }
    } catch (thrown) {
      return failedOf(attempt, { kind: 'network', thrown, isAborted: false });
    }
    const result = await this.transmit({ ...attempt, token, sentMs: runtime.nowMs() }, tracked);
    const isRefused = 'error' in result && result.error.code === 'UNAUTHENTICATED';
    return isRefused ? { ...result, isTokenReplaced: await tokens.isReplaced(token, limitMs(), call.signal) } : result;
  }

  private async transmit(attempt: Attempt, tracked?: TrackedAttempt): Promise<Result> {
    const { call, parser } = attempt;
    const { transport, headers, json } = this.options;
    const request = requestOf(attempt, headers, tracked === undefined ? call.signal : tracked.start(attempt));
    const upload = typeof call.body === 'function' ? this.startUpload(attempt, call.body) : null;
    let response: HttpAnswer | undefined;
    try {
      response = await transport.send(upload === null ? request : { ...request, ...upload.request });
      tracked?.settle(response.status < 500);
      if (attempt.expiry !== undefined) {
        this.clock.recordHeader(response.header(logTimeHeader), attempt.sentMs);
      }
      const text = parser === null && response.status < 300 ? '' : await bodyOf(attempt, response);
      const result = resultOf(attempt, response, text, json);
      return 'kind' in result ? failedOf(attempt, result, response, upload) : result;
    } catch (thrown) {
      tracked?.settle(false);
      return failedOf(attempt, failureOf(attempt, thrown, upload), response, upload);
    } finally {
      upload?.end();
    }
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
}

function bodyOf({ call }: Attempt, response: HttpAnswer): Promise<string> {
  return call.readBody === undefined ? response.text() : call.readBody(response);
}

function resultOf(attempt: Attempt, response: HttpAnswer, text: string, json: JsonFormat): Success | Failure {
  const { status } = response;
  const isUnchanged = status === 304 && attempt.call.headers?.['if-none-match'] !== undefined;
  if (status >= 300 && !isUnchanged) {
    return { kind: 'status', status, retryAfter: response.header('retry-after'), text, json };
  }
  try {
    return { attempt, response, body: attempt.parser?.(text, response) };
  } catch (thrown) {
    return { kind: 'body', text, thrown };
  }
}

function failureOf({ call }: Attempt, thrown: unknown, upload: Upload | null): Failure {
  return upload?.sourceFailure ?? { kind: 'network', thrown, isAborted: call.signal?.aborted === true };
}

export function failedOf(attempt: Attempt, failure: Failure, response?: HttpAnswer, upload?: Upload | null): Failed {
  const effectiveFromMs = upload?.completedMs ?? attempt.sentMs;
  const canTakeEffect = isWrite(attempt.call) && effectiveFromMs !== Infinity;
  const verdict = verdictOf(failure, { origin: attempt.endpoint.origin, canTakeEffect });
  return { ...verdict, attempt, response, effectiveFromMs, aliveMs: upload?.aliveMs ?? 0 };
}
