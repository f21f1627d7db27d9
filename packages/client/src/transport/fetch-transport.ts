import { Scope } from '../lifetime/scope.js';
import { systemRuntime } from '../runtime.js';
import { ResponseTimer } from './response-timer.js';
import { linesOf } from './transport.js';
import type { HttpAnswer, ScopedRequest, Transport } from './transport.js';

/** HTTP by `fetch`: in browsers and other places without Node's client. */
export class FetchTransport implements Transport {
  private closing = new AbortController();

  /** @param fetch - Default: that of the place where the program runs. */
  constructor(
    private readonly fetch: (url: string, init: RequestInit) => Promise<Response> = (...request) =>
      globalThis.fetch(...request),
  ) {}

  async send({ method, base, path, headers, body, signal, ...limits }: ScopedRequest): Promise<HttpAnswer> {
    const scope = new Scope(systemRuntime, [signal, this.closing.signal]);
    const timer = new ResponseTimer(limits, (error) => {
      scope.end(error);
    });
    scope.own(() => {
      timer.stop();
    });
    try {
      const url = base.href.replace(/\/$/, '') + path;
      const sent = body === null || typeof body === 'string' ? body : new Blob(await collected(body));
      // Another address may be none for this program, and would get no token.
      const response = await this.fetch(url, {
        method,
        headers,
        body: sent,
        signal: scope.signal,
        redirect: 'manual',
      });
      timer.recordData();
      return answerOf(response, scope, timer);
    } catch (error) {
      scope.end(error);
      throw error;
    }
  }

  close(): void {
    // Idle connections belong to the browser.
    this.closing.abort();
    this.closing = new AbortController();
  }
}

function answerOf(response: Response, scope: Scope, timer: ResponseTimer): HttpAnswer {
  const texts = (): AsyncGenerator<string, void> =>
    piecesOf(response.body?.pipeThrough(new TextDecoderStream()), scope, timer);
  return {
    // Browsers hide what a redirect says.
    status: response.type === 'opaqueredirect' ? 307 : response.status,
    header: (name) => response.headers.get(name),
    text: async () => {
      let text = '';
      for await (const piece of texts()) {
        text += piece;
      }
      return text;
    },
    lines: (onData) => linesOf(texts(), onData),
    bytes: () => piecesOf(response.body ?? undefined, scope, timer),
  };
}

/** Not every browser can iterate over the body of an answer. */
async function* piecesOf<Piece>(
  body: ReadableStream<Piece> | undefined,
  scope: Scope,
  timer: ResponseTimer,
): AsyncGenerator<Piece, void> {
  const reader = body?.getReader();
  try {
    for (let read = await reader?.read(); read?.done === false; read = await reader?.read()) {
      timer.recordData();
      yield read.value;
    }
  } finally {
    scope.end();
  }
}

/** Browsers send no stream over HTTP/1.1. */
async function collected(body: AsyncIterable<Uint8Array>): Promise<Uint8Array<ArrayBuffer>[]> {
  const parts: Uint8Array<ArrayBuffer>[] = [];
  for await (const part of body) {
    parts.push(part as Uint8Array<ArrayBuffer>);
  }
  return parts;
}
