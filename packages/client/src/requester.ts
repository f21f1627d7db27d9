import { problemStatuses } from '../../../src/api/problems.js';
import type { ProblemCode } from '../../../src/api/problems.js';
import { limitOf, retryPauseMs } from './back-off.js';
import { suspendedMs } from './clock.js';
import type { Endpoints } from './endpoints.js';
import { RaftdbError } from './errors.js';
import type { ErrorCode } from './errors.js';
import type { JsonFormat } from './json-format.js';
import { pause } from './pause.js';
import { Running } from './running.js';
import { settlesWithin } from './settles-within.js';
import { networkError } from './transport/network-error.js';
import type { HttpAnswer, Transport } from './transport/transport.js';
import { StartingWatches } from './watching/starting-watches.js';

/** What happened to one attempt of a request, for logs and metrics. */
export interface AttemptReport {
  readonly method: string;
  /** First part of the path, such as `key`: no key is in it. */
  readonly route: string;
  /** Address of the node. */
  readonly endpoint: string;
  /** From 1. */
  readonly attempt: number;
  /** HTTP status; null: there was no answer. */
  readonly status: number | null;
  /** Code of the error; null: there was none. */
  readonly code: string | null;
  readonly ms: number;
}

/** Limits of one call. */
export interface CallOptions {
  /** Ends the call. It rejects with the reason of the signal; a write may have happened. */
  readonly signal?: AbortSignal | undefined;
  /** How long the call may take, with all attempts, in milliseconds. */
  readonly timeoutMs?: number | undefined;
}

export type Method = 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';

export interface Call extends CallOptions {
  readonly method: Method;
  /** Path and query. */
  readonly path: string;
  /** A function gives the bytes of each attempt. */
  readonly body?: string | (() => AsyncIterable<Uint8Array>) | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Identifies a write: repeated attempts take effect once. */
  readonly idempotencyKey?: string | undefined;
  /** The key outlives this call, so the node decides how long it is remembered. */
  readonly usesNodeRetention?: boolean;
  /** A POST without an idempotency key that may have happened is not repeated, unless this says that it does no harm. */
  readonly isRepeatable?: boolean;
  /** The server may wait so much longer before it answers, in milliseconds. */
  readonly waitMs?: number;
  /** An attempt that a node has begun may take so long, also beyond `timeoutMs`. */
  readonly patienceMs?: number;
  /** Called for each failed attempt, also one that the signal aborted. */
  readonly onFailure?: (error: RaftdbError) => void;
  /** The answer has no end. */
  readonly isOpen?: boolean;
}

/** The body of an answer, and when the attempt that got it was sent at the earliest, by `leaseClockMs()`. */
export interface Answered<Body> {
  readonly body: Body;
  readonly sentMs: number;
  /** An earlier attempt may have had this result already. */
  readonly isRepeated: boolean;
}

/** Reads an answer as far as it belongs to the attempt. */
type Reading<Body> = (answer: HttpAnswer) => Promise<Body> | Body;

export interface RequesterOptions {
  readonly endpoints: Endpoints;
  readonly transport: Transport;
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly attemptMs: number;
  readonly waitWhenLimited: boolean;
  readonly onAttempt: ((report: AttemptReport) => void) | undefined;
  readonly json: JsonFormat;
}

/** Errors that pass by themselves. */
const passing: readonly ProblemCode[] = [
  'STARTING',
  'NO_LEADER',
  'NO_MEMBER',
  'OVERLOADED',
  'SHUTTING_DOWN',
  'NOT_READY',
  'REQUEST_TIMEOUT',
  'TIMEOUT',
  'TOO_MANY_REQUESTS',
  'OUTCOME_UNKNOWN',
  'INTERNAL',
];

/** After these a write may have happened. */
const unclear: readonly ProblemCode[] = ['OUTCOME_UNKNOWN', 'INTERNAL'];

/** So a write with an idempotency key was decided, for all attempts: if an earlier one had taken effect, the answer would say so. */
const decided: readonly ErrorCode[] = ['CONDITION_FAILED', 'LOCKED', 'LOCK_LOST', 'LEASE_NOT_FOUND'];

/** Members of each error that have a place of their own in a `RaftdbError`, or say nothing more. */
const described = ['type', 'title', 'status', 'detail', 'code', 'requestId'];

/** How long closing waits for requests that clean up, in milliseconds. An outage must not hold up a shutdown. */
const cleanUpMsMax = 2000;

/** How much longer than the client retries its answer is remembered, in milliseconds. */
const retentionMarginMs = 30_000;

/** No node remembers an answer for longer than a client wants to try, which may be for good. */
const retentionMsMax = 24 * 3_600_000;

/** Sends a request until it is answered: to another node where one fails, and as the same write each time. */
export class Requester {
  /** Why nothing is sent any more; null: requests are sent. */
  private ended: RaftdbError | null = null;
  private readonly cleanUps = new Running();
  readonly startingWatches = new StartingWatches();

  constructor(private readonly options: RequesterOptions) {}

  /** How long a call may take that says nothing else, in milliseconds. */
  get timeoutMs(): number {
    return this.options.timeoutMs;
  }

  get format(): JsonFormat {
    return this.options.json;
  }

  /** Lets requests that no caller awaits finish before {@link close}. Their errors are ignored. */
  cleanUp(requests: Promise<void>): void {
    this.cleanUps.add(requests).catch(() => undefined);
  }

  /** Ends all calls, those that are under way too. */
  async close(reason: RaftdbError): Promise<void> {
    await settlesWithin(this.cleanUps.ended(), cleanUpMsMax);
    this.ended = reason;
    this.options.transport.close();
  }

  /** Gets an answer in JSON. @throws RaftdbError; the reason of the signal. */
  async json<Body>(call: Call): Promise<Body> {
    return (await this.parsed<Body>(call)).body;
  }

  /** As {@link json}, with the time of the attempt. */
  async timed<Body>(call: Call): Promise<Answered<Body>> {
    const aheadMs = suspendedMs();
    const answered = await this.parsed<Body>(call);
    return { ...answered, sentMs: answered.sentMs + aheadMs };
  }

  /** Gets an answer that goes on for as long as the caller reads it. */
  async open(call: Call): Promise<HttpAnswer> {
    const { body } = await this.untilAnswered({ ...call, isOpen: true }, (answer) => answer);
    return body;
  }

  /** Its `sentMs` is still by `performance.now()`. */
  private parsed<Body>(call: Call): Promise<Answered<Body>> {
    return this.untilAnswered(call, async (answer) => this.format.parse(await answer.text()) as Body);
  }

  private async untilAnswered<Body>(call: Call, read: Reading<Body>): Promise<Answered<Body>> {
    const { timeoutMs = this.options.timeoutMs, waitMs = 0 } = call;
    let endMs = performance.now() + timeoutMs;
    /** With all the time that nodes may let the request wait. One that refuses at once takes nothing of it. */
    let lastMs = endMs + waitMs;
    const errors: RaftdbError[] = [];
    let sent = call;
    let detour: URL | null = null;
    for (let attempt = 1; ; attempt += 1) {
      if (this.ended !== null) {
        throw outcomeOf(call, errors, this.ended);
      }
      const sentMs = performance.now();
      const endpoint = this.endpointOf(detour);
      const found = await this.attempt(sent, { endpoint, attempt, endMs: lastMs }, read);
      if (!(found instanceof RaftdbError)) {
        return found;
      }
      call.signal?.throwIfAborted();
      errors.push(found);
      const pauseMs = retryPauseMs(found, attempt, this.options.endpoints.count);
      const spentMs = performance.now() - sentMs;
      if (this.isTimeoutSuspended(call, errors)) {
        lastMs += spentMs + pauseMs;
        endMs += pauseMs;
      }
      endMs = Math.min(lastMs, endMs + spentMs);
      if (!this.mayRetry(call, found, { pauseMs, endMs })) {
        throw outcomeOf(call, errors, this.whyEnded());
      }
      if (found.status === 307 && sent === call) {
        // The address of the leader may be none for this program. A node that redirects has not failed.
        errors.pop();
        sent = { ...call, path: `${call.path}${call.path.includes('?') ? '&' : '?'}redirect=false` };
      }
      detour = this.detourAfter(found, endpoint, detour !== null);
      await pause(pauseMs, call.signal);
    }
  }

  private endpointOf(detour: URL | null): URL {
    return detour ?? this.options.endpoints.current;
  }

  /**
   * Where a call continues once a node had no free slot for it; null: at the client's current node. It searches alone: other calls, such
   * as keepalives, must not follow it from a healthy node to one that hangs.
   */
  private detourAfter(error: RaftdbError, endpoint: URL, isOnDetour: boolean): URL | null {
    const limit = limitOf(error);
    if (limit === 'requests') {
      return isOnDetour ? endpoint : null;
    }
    return isOnDetour || limit !== null ? this.options.endpoints.after(endpoint) : null;
  }

  /** Another call may have ended the client meanwhile. */
  private whyEnded(): RaftdbError | null {
    return this.ended;
  }

  /** Never once a write may have happened: a retry after its idempotency key has expired would apply it again. */
  private isTimeoutSuspended({ timeoutMs }: Call, errors: readonly RaftdbError[]): boolean {
    const isWaiting = this.options.waitWhenLimited && timeoutMs === undefined && limitOf(errors.at(-1)) !== null;
    return isWaiting && !errors.some(({ mayHaveHappened }) => mayHaveHappened);
  }

  private mayRetry(call: Call, error: RaftdbError, { pauseMs, endMs }: Record<'pauseMs' | 'endMs', number>): boolean {
    // A lock waiter backs off by itself, because the pause shortens the wait of its next attempt.
    const isLeftToCaller = (call.waitMs ?? 0) > 0 && pauseMs > 0 && limitOf(error) !== null;
    const isOver = this.ended !== null || isLeftToCaller || performance.now() + pauseMs >= endMs;
    return !isOver && isPassing(error) && (!error.mayHaveHappened || canRepeat(call));
  }

  /** @returns What was read, or why there is nothing. */
  private async attempt<Body>(
    call: Call,
    { endpoint, attempt, endMs }: { readonly endpoint: URL; readonly attempt: number; readonly endMs: number },
    read: Reading<Body>,
  ): Promise<Answered<Body> | RaftdbError> {
    const sentMs = performance.now();
    const { method, path, body = null, signal = null, waitMs = 0, isOpen = false } = call;
    const leftMs = Math.max(1, endMs - sentMs);
    const patienceMs = call.patienceMs ?? Math.min(leftMs, this.options.attemptMs + waitMs);
    const report = (status: number | null, code: string | null): void => {
      // An attempt that the program ended itself says nothing about the node.
      if (this.options.onAttempt === undefined || signal?.aborted === true) {
        return;
      }
      const route = /^\/([^/?]*)/.exec(path)?.[1] ?? '';
      const ms = performance.now() - sentMs;
      this.options.onAttempt({ method, route, endpoint: endpoint.origin, attempt, status, code, ms });
    };
    let status: number | null = null;
    let error: RaftdbError;
    try {
      const answer = await this.options.transport.send({
        method,
        base: endpoint,
        path,
        headers: this.headersOf(call),
        body: typeof body === 'function' ? body() : body,
        signal,
        patienceMs,
        wholeMs: isOpen ? null : Math.max(leftMs, patienceMs),
      });
      ({ status } = answer);
      if (status < 300) {
        const found = await read(answer);
        report(status, null);
        return { body: found, sentMs, isRepeated: attempt > 1 };
      }
      error = errorOf(status, answer.header('retry-after'), await answer.text(), method !== 'GET');
    } catch (cause) {
      error = networkError(endpoint, cause, { method, signal });
    }
    report(status, error.code);
    call.onFailure?.(error);
    this.leaveAfter(error, endpoint, attempt === 1 || leftMs >= this.options.attemptMs);
    return error;
  }

  /** @param hadTime - What is left of the time of a call after other attempts can be too short for any node. */
  private leaveAfter(error: RaftdbError, endpoint: URL, hadTime: boolean): void {
    if (isPassing(error) && limitOf(error) === null && (hadTime || !isTimeout(error))) {
      this.options.endpoints.leave(endpoint);
    }
  }

  private headersOf({ headers, idempotencyKey, usesNodeRetention, timeoutMs }: Call): Readonly<Record<string, string>> {
    if (idempotencyKey === undefined) {
      return headers === undefined ? this.options.headers : { ...this.options.headers, ...headers };
    }
    if (usesNodeRetention === true) {
      return { 'idempotency-key': idempotencyKey, ...this.options.headers, ...headers };
    }
    const retentionMs = Math.min(timeoutMs ?? this.options.timeoutMs, retentionMsMax) + retentionMarginMs;
    const all: Record<string, string> = {
      'idempotency-key': idempotencyKey,
      'idempotency-retention': `${Math.ceil(retentionMs / 1000)}s`,
    };
    return Object.assign(all, this.options.headers, headers);
  }
}

function canRepeat({ method, idempotencyKey, isRepeatable = false }: Call): boolean {
  return (method !== 'POST' && method !== 'PATCH') || idempotencyKey !== undefined || isRepeatable;
}

/** Whether the store could not answer, and will by itself. */
export function isOutage(error: unknown): error is RaftdbError {
  return error instanceof RaftdbError && isPassing(error);
}

/** Whether the store refuses to grow, because of its quota or its disk. That lasts until somebody frees space. */
export function isStoreFull(error: unknown): boolean {
  return error instanceof RaftdbError && error.status === 507;
}

/** Pause before background work retries at a full store, in milliseconds. */
export const storeFullPauseMs = 1000;

/** Whether another node, or the same one a moment later, may answer. */
export function isPassing({ code, status }: RaftdbError): boolean {
  // What a proxy answers with another error of the client stays: it wants a password, or knows no such site.
  const isOutage = status === null || status < 400 || status >= 500 || status === 408 || status === 429;
  return (
    code === 'UNREACHABLE' || (code === 'UNEXPECTED_ANSWER' ? isOutage : (passing as readonly string[]).includes(code))
  );
}

/** The error in an answer. Whatever is not from raftdb came from a proxy, which cannot know what happened. */
function errorOf(status: number, retryAfter: string | null, text: string, isWrite: boolean): RaftdbError {
  const body = parse(text);
  const { code, detail, requestId } = body;
  const members = Object.fromEntries(Object.entries(body).filter(([name]) => !described.includes(name)));
  if (typeof code !== 'string' || !(code in problemStatuses)) {
    return new RaftdbError(`A response with status ${status} is not from raftdb: ${text.slice(0, 200)}`, {
      code: 'UNEXPECTED_ANSWER',
      status,
      mayHaveHappened: isWrite && status >= 500,
    });
  }
  const known = code as ProblemCode;
  return new RaftdbError(String(detail), {
    code: known,
    status,
    mayHaveHappened: isWrite && unclear.includes(known),
    requestId: typeof requestId === 'string' ? requestId : null,
    details: retryAfter === null ? members : { ...members, retryAfter: Number(retryAfter) },
  });
}

function parse(text: string): Readonly<Record<string, unknown>> {
  try {
    const body: unknown = JSON.parse(text);
    return typeof body === 'object' && body !== null ? (body as Readonly<Record<string, unknown>>) : {};
  } catch {
    return {};
  }
}

/** Whether an answer took too long. By its name: a program may bring its own transport, as tests do. */
function isTimeout({ cause }: RaftdbError): boolean {
  return typeof cause === 'object' && cause !== null && 'name' in cause && cause.name === 'TimeoutError';
}

/** What the errors of all attempts say together. @param ended - Why no further one follows, if the client was closed. */
function outcomeOf(call: Call, errors: readonly RaftdbError[], ended: RaftdbError | null): RaftdbError {
  const last = errors.at(-1);
  // The last attempt may have had no time left. What a node has said tells more, and so does what the network said.
  const told = errors.findLast(({ status }) => status !== null) ?? errors.findLast((error) => !isTimeout(error));
  const outcome = ended ?? (last?.status === null ? told : last) ?? last;
  if (outcome === undefined) {
    throw new Error('there was an attempt');
  }
  const isCertain = call.idempotencyKey !== undefined && decided.includes(outcome.code);
  return errors.some(({ mayHaveHappened }) => mayHaveHappened) && !outcome.mayHaveHappened && !isCertain
    ? unclearError(outcome)
    : outcome;
}

/** An earlier attempt may have taken effect, whatever the last one says. */
function unclearError(last: RaftdbError): RaftdbError {
  return new RaftdbError(
    `The write may have happened: an earlier attempt got no definite response. The last attempt failed: ${last.message}`,
    {
      code: 'OUTCOME_UNKNOWN',
      status: last.status,
      mayHaveHappened: true,
      cause: last,
    },
  );
}
