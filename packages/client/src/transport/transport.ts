import { abortSignalOf } from '../lifetime/signals.js';
import type { Signal } from '../lifetime/signals.js';
import { messageOf } from '../message-of.js';
import { systemRuntime } from '../runtime.js';
import type { Cancel, Runtime } from '../runtime.js';

/** One HTTP request to one endpoint. */
export interface HttpRequest {
  readonly method: string;
  /** Of the endpoint, without a slash at the end. */
  readonly base: URL;
  /** Path and query as they are sent: a key in it is encoded already. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** A string, or bytes as they are ready. `whole` has all of them, if they are known in advance. */
  readonly body: string | (AsyncIterable<Uint8Array> & { readonly whole?: Uint8Array }) | null;
  /** Ends the request: it rejects, and its answer ends with an error. */
  readonly signal: AbortSignal | null;
  /** The request fails if nothing of its answer arrives for so long, in milliseconds. */
  readonly patienceMs: number;
  /** It fails if all of the answer takes longer, in milliseconds. Null: the answer may go on for good, and be silent after its head. */
  readonly wholeMs: number | null;
  /**
   * A `renewal` should get a connection that other requests cannot occupy. A `grant` obtains a lock or lease, and should open that
   * connection if there is none: by the first renewal, an overloaded node may take seconds to accept one.
   */
  readonly purpose?: 'renewal' | 'grant' | undefined;
}

export interface HttpAnswer {
  readonly status: number;
  header(name: string): string | null;
  /** The whole body. */
  text(): Promise<string>;
  /** The body as it arrives. To leave the loop ends the request. @param onData - Called for each piece that is read, also within a line. */
  lines(onData?: () => void): AsyncIterable<string>;
  bytes(): AsyncIterable<Uint8Array>;
}

/** How the client speaks HTTP. A program may bring its own, for instance to count requests. */
export interface Transport {
  send(request: HttpRequest): Promise<HttpAnswer>;
  /** Closes the unused connections to an endpoint, so that the next request opens a new one. */
  closeIdle?(base: URL): void;
  /** Ends all requests and closes the connections. */
  close(): void;
}

/** A request as the client makes it. */
export interface ScopedRequest extends Omit<HttpRequest, 'signal'> {
  readonly signal: Signal | null;
}

/** A transport that needs no `AbortSignal`, as the built-in ones. */
export interface ScopedTransport extends Omit<Transport, 'send'> {
  readonly send: (request: ScopedRequest) => Promise<HttpAnswer>;
}

/** Adapts a transport of the program. */
export function withAbortSignals(transport: Transport): ScopedTransport {
  return {
    send: (request) => transport.send({ ...request, signal: request.signal && abortSignalOf(request.signal) }),
    closeIdle: (base) => transport.closeIdle?.(base),
    close: () => {
      transport.close();
    },
  };
}

/** The contents of PEM files. */
export interface TlsOptions {
  /** The certificate of the CA that signed the nodes' certificates, if it is not a public one. */
  readonly ca?: string | Uint8Array;
  /** The client certificate, if the nodes require one. */
  readonly cert?: string | Uint8Array;
  /** The private key of the client certificate. */
  readonly key?: string | Uint8Array;
}

/** The answer took too long. */
export class TimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

/** No byte of the request left this process, so it had no effect. */
export class NotSentError extends Error {
  override readonly name = 'NotSentError';

  /** @param isInvalid - The request or the TLS options are at fault: another attempt would fail too. */
  constructor(
    cause: unknown,
    readonly isInvalid = false,
    /** What is wrong with the lookups of the host name, if anything. */
    readonly dnsProblem: string | null = null,
  ) {
    super(messageOf(cause), { cause });
  }
}

/** Enforces the limits of an {@link HttpRequest} for a transport: calls `end` when the response is late. */
export class Patience {
  private readonly sinceMs: number;
  private heardMs: number;
  private cancel: Cancel;

  constructor(
    private readonly limits: Pick<HttpRequest, 'patienceMs' | 'wholeMs'>,
    private readonly end: (error: TimeoutError) => void,
    private readonly runtime: Runtime = systemRuntime,
  ) {
    this.sinceMs = runtime.nowMs();
    this.heardMs = this.sinceMs;
    this.cancel = this.checkAfter(limits.patienceMs);
  }

  /** The head or a piece has arrived. To move the timer each time would cost more than the rest of this. */
  renew(): void {
    this.heardMs = this.runtime.nowMs();
    if (this.limits.wholeMs === null) {
      this.stop();
    }
  }

  stop(): void {
    this.cancel();
  }

  /** Ends the request if it is late, without waiting for the timer. @returns Whether it may go on. */
  check(): boolean {
    const { patienceMs, wholeMs } = this.limits;
    const nowMs = this.runtime.nowMs();
    const leftMs = Math.min(this.heardMs + patienceMs, this.sinceMs + (wholeMs ?? Infinity)) - nowMs;
    this.cancel();
    if (leftMs > 0) {
      this.cancel = this.checkAfter(leftMs);
    } else {
      this.end(new TimeoutError(`no complete response after ${Math.round(nowMs - this.sinceMs)} ms`));
    }
    return leftMs > 0;
  }

  private checkAfter(ms: number): Cancel {
    return this.runtime.setTimer(() => this.check(), ms);
  }
}

/** Splits a text that arrives in pieces at its line ends. */
export async function* linesOf(pieces: AsyncIterable<string>, onData?: () => void): AsyncGenerator<string, void> {
  let rest: string[] = [];
  for await (const piece of pieces) {
    onData?.();
    const parts = piece.split('\n');
    const last = parts.pop() ?? '';
    for (const part of parts) {
      yield rest.join('') + part;
      rest = [];
    }
    rest.push(last);
  }
}
