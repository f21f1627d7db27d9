import { randomBytes } from 'node:crypto';
import type { ClientRequest, IncomingHttpHeaders } from 'node:http';
import { request } from 'node:https';
import type { Agent } from 'node:https';
import { createSecureContext } from 'node:tls';

/** The content of the root token file of every cluster that this process starts. */
export const rootSecret = randomBytes(32).toString('hex');

/**
 * This process opens many connections and also runs all proxies. A resumed TLS 1.2 session needs no key exchange, so it
 * costs it far less than any other handshake. TLS 1.3 and verification are left to the product's own clients.
 */
const secureContext = createSecureContext({ ca: [], maxVersion: 'TLSv1.2' });
const sessions = new Map<number, Buffer>();

/** One HTTPS request to a port of 127.0.0.1. */
export interface HttpRequest {
  readonly port: number;
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** Path and query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** By default the root token. Null: none but that in the headers. */
  readonly token?: string | null;
  readonly body?: string;
  /** How long the whole answer may take, in milliseconds. */
  readonly timeoutMs: number;
  /** Closes the connection. */
  readonly signal?: AbortSignal;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** No whole answer came. Whether the request arrived is not known, `neverSent` apart. */
export class NoAnswerError extends Error {
  /** @param neverSent - The connection was refused: nobody can have read the request. */
  constructor(
    readonly neverSent: boolean,
    reason: string,
  ) {
    super(`no answer: ${reason}`);
    this.name = 'NoAnswerError';
  }
}

/**
 * Sends a request once, and gives the answer when all of it is there.
 *
 * @param agent - The connections to use; false: one of its own.
 * @throws NoAnswerError.
 */
export function send(agent: Agent | false, options: HttpRequest): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const body = options.body === undefined ? null : Buffer.from(options.body);
    const length: Record<string, string> = body === null ? {} : { 'content-length': String(body.length) };
    const sent = openRequest(agent, { ...options, headers: { ...options.headers, ...length } });
    const timer = setTimeout(() => sent.destroy(new Error('timeout')), options.timeoutMs);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(new NoAnswerError('code' in error && error.code === 'ECONNREFUSED', error.message));
    };
    sent.once('error', fail);
    sent.once('response', (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.once('error', fail);
      response.once('end', () => {
        clearTimeout(timer);
        resolve({
          status: response.statusCode ?? 0,
          headers: response.headers,
          text: Buffer.concat(chunks).toString('utf8'),
        });
      });
    });
    sent.end(body);
  });
}

/** Begins a request, which the caller ends. */
export function openRequest(agent: Agent | false, options: Omit<HttpRequest, 'body' | 'timeoutMs'>): ClientRequest {
  const { port, method, path, signal, token = `root.${rootSecret}` } = options;
  const headers = { ...options.headers, ...(token === null ? {} : { authorization: `Bearer ${token}` }) };
  const tls = { secureContext, rejectUnauthorized: false, session: sessions.get(port) };
  const sent = request({ ...tls, agent, host: '127.0.0.1', port, method, path, signal, headers });
  return sent.once('socket', (socket) => {
    if (!sent.reusedSocket) {
      socket.once('session', (session: Buffer) => sessions.set(port, session));
    }
  });
}

/** The JSON of an answer; undefined where it is none. */
export function jsonOf(answer: HttpAnswer): unknown {
  try {
    return JSON.parse(answer.text);
  } catch {
    return undefined;
  }
}
