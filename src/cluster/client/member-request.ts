import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { z } from 'zod';
import { expiryHeader } from '../../shared/protocol/expiry.js';
import { socketLookup } from '../../shared/io/name-resolver.js';
import { oneLine } from '../../shared/lib/one-line.js';
import { levelMax } from '../../state-machine/index.js';
import type { NodeTls } from '../../platform/tls/node-tls.js';
import { abortAfter } from './abort-after.js';

/** Limits the size of a response. A list of members is far shorter. */
const RESPONSE_BYTES_MAX = 1024 * 1024;

/** Characters of a member's text that are logged. */
const LOGGED_TEXT_MAX = 300;

const MISDIRECTED = 421;

/** The highest feature level that the sender supports. */
export const levelHeader = 'raftdb-level';

/** The fields of an error response that do not change from one request to the next. */
export const problemSchema = z.object({ code: z.string().regex(/^[A-Z_]{1,64}$/), detail: z.string() });

export interface MemberRequest {
  /**
   * The name that the URL's address was resolved from. The certificate must have it, and it is sent as `Host`, by which a service
   * mesh routes. Default: the host of the URL.
   */
  readonly name?: string | undefined;
  readonly method: 'GET' | 'POST' | 'DELETE';
  /** JSON; null: none. */
  readonly body: string | null;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly tls: NodeTls;
  /** The `Authorization` header; null: none. */
  readonly authorization: string | null;
  /** The value of `Raftdb-Expiry`. Default: none. */
  readonly expiry?: string | undefined;
}

export interface MemberResponse {
  readonly status: number;
  readonly location: string | null;
  readonly contentType: string | null;
  readonly text: string;
}

/**
 * Sends a request to another member and reads the whole response, without following redirects. A timeout or an abort closes the
 * connection and rejects.
 *
 * `fetch` would refuse some ports that an operator may choose, 10080 and 6000 among them, since browsers do.
 */
export async function sendRequest(url: URL, request: MemberRequest): Promise<MemberResponse> {
  const { timeoutMs, signal, name } = request;
  const timed = abortAfter(timeoutMs, signal === undefined ? [] : [signal]);
  const host = name === undefined ? url.host : `${name}${url.port && `:${url.port}`}`;
  try {
    let response = await sendByEitherScheme(url, { ...request, host, signal: timed.signal });
    if (response.statusCode === MISDIRECTED && host !== url.host) {
      // A member that listens on loopback refuses names that it does not know, before it changes anything.
      response.resume();
      response = await sendByEitherScheme(url, { ...request, host: url.host, signal: timed.signal });
    }
    return {
      status: response.statusCode ?? 0,
      location: response.headers.location ?? null,
      contentType: response.headers['content-type'] ?? null,
      text: await readText(response),
    };
  } finally {
    timed.stop();
  }
}

/** Null if the body is not JSON or does not match `schema`. */
export function parseBody<T>(schema: z.ZodType<T>, { text }: MemberResponse): T | null {
  try {
    return schema.safeParse(JSON.parse(text)).data ?? null;
  } catch {
    return null;
  }
}

interface Attempt extends MemberRequest {
  /** The `Host` header. */
  readonly host: string;
  readonly signal: AbortSignal;
}

function sendByEitherScheme(url: URL, attempt: Attempt): Promise<IncomingMessage> {
  return send(url, attempt).catch((error: unknown) => {
    if (url.protocol !== 'https:' || !attempt.tls.takesPlainHttp || !isWithoutTls(error)) {
      throw error;
    }
    // The cluster moves to TLS, and that member has none yet.
    return send(new URL(url.href.replace(/^https/, 'http')), attempt);
  });
}

/** Each request has a new connection: requests are rare, and one on a kept connection is lost if the other side closes that just then. */
function send(url: URL, attempt: Attempt): Promise<IncomingMessage> {
  const { method, body, tls, authorization, expiry, name, host, signal } = attempt;
  const payload = body ?? '';
  const headers = {
    host,
    [levelHeader]: String(levelMax),
    ...(authorization === null ? {} : { authorization }),
    ...(expiry === undefined ? {} : { [expiryHeader]: expiry }),
    ...(body === null ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(payload) }),
  };
  return new Promise((resolve, reject) => {
    const options = { method, headers, signal, agent: false, lookup: socketLookup() };
    const servername = name === undefined ? {} : { servername: name };
    const request =
      url.protocol === 'https:'
        ? httpsRequest(url, { ...options, ...tls.memberCertificates, ...servername }, resolve)
        : httpRequest(url, options, resolve);
    request.on('error', reject).end(payload);
  });
}

/** Whether the other side responded to the TLS handshake in another protocol. */
function isWithoutTls(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return code === 'EPROTO' || code.startsWith('ERR_SSL_');
}

async function readText(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > RESPONSE_BYTES_MAX) {
      throw new Error('its response is too large');
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Makes a text from another member safe for one line of the log. */
export function forLog(text: string): string {
  return oneLine(text, LOGGED_TEXT_MAX);
}
