import { abortSignalOf } from '../lifetime/signals.js';
import type { Signal } from '../lifetime/signals.js';
import { messageOf } from '../message-of.js';

/** One HTTP request to one endpoint. */
export interface HttpRequest {
  readonly method: string;
  /** The URL of the endpoint, without a trailing slash. */
  readonly base: URL;
  /** The path and the query, already percent-encoded. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** A string or a stream of bytes. If all bytes are known in advance, the stream also has them in `whole`. */
  readonly body: string | (AsyncIterable<Uint8Array> & { readonly whole?: Uint8Array }) | null;
  /** Aborts the request. If the response has begun, reading its body fails. */
  readonly signal: AbortSignal | null;
  /** The idle timeout: the request fails if no part of the response arrives for this many milliseconds. */
  readonly patienceMs: number;
  /** The total timeout in milliseconds. Null for a stream, such as a watch: once its headers have arrived, neither timeout applies. */
  readonly wholeMs: number | null;
  /**
   * A `renewal` should get a connection that other requests cannot occupy. A `grant` obtains a lock or lease, and should open that
   * connection if there is none: by the first renewal, an overloaded node may take seconds to accept one.
   */
  readonly purpose?: 'renewal' | 'grant' | undefined;
}

/** A response whose headers have arrived. Its body can be read once, in one of three ways. */
export interface HttpAnswer {
  readonly status: number;
  header(name: string): string | null;
  /** The whole body. */
  text(): Promise<string>;
  /** What {@link text} has read, before decoding. Only the transport for Node.js has it. @internal */
  readonly received?: Uint8Array;
  /**
   * The lines of the body as they arrive. Leaving the loop aborts the request.
   *
   * @param onData - Called for each chunk, even if it completes no line.
   */
  lines(onData?: () => void): AsyncIterable<string>;
  /** The chunks of the body as they arrive. */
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

/** An {@link HttpRequest} with the client's own kind of signal, which is cheaper to create than an `AbortSignal`. */
export interface ScopedRequest extends Omit<HttpRequest, 'signal'> {
  readonly signal: Signal | null;
}

/** A transport that takes a {@link ScopedRequest}, as the built-in ones do. */
export interface ScopedTransport extends Omit<Transport, 'send'> {
  readonly send: (request: ScopedRequest) => Promise<HttpAnswer>;
  /** Later requests use these certificates, on new connections. Open requests continue. */
  replaceTls?(tls: TlsOptions): void;
}

/** Adapts a custom transport, which expects an `AbortSignal`. */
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

/** The idle timeout or the total timeout of a request has passed. */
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

/** Splits a stream of strings into lines. An unfinished last line is dropped. */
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
