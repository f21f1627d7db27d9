import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { z } from 'zod';
import { expiryHeader } from '../../api/expiry.js';
import { levelMax } from '../../state-machine/index.js';
import type { MemberClient } from './member-client.js';
import { abortAfter } from './abort-after.js';

/** Longest answer in bytes that is read: a list of members is far shorter. */
const ANSWER_BYTES_MAX = 1024 * 1024;

const MISDIRECTED = 421;

/** Says which level of the replicated state the program of the asking node reads. Older programs do not send it. */
export const levelHeader = 'raftdb-level';

export interface MemberQuestion {
  /**
   * The name that the URL's address was resolved from. The certificate must have it, and it is sent as `Host`, by which a service
   * mesh routes. Default: the host of the URL.
   */
  readonly name?: string | undefined;
  readonly method: 'GET' | 'POST' | 'DELETE';
  /** JSON; null: none. */
  readonly body: string | null;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** With certificates for its own HTTP port a node asks others by HTTPS. */
  readonly client: MemberClient;
  /** Whose token is shown. Default: that of the node. */
  readonly authorization?: string | undefined;
  /** The value of `Raftdb-Expiry`. Default: none. */
  readonly expiry?: string | undefined;
}

export interface MemberAnswer {
  readonly status: number;
  readonly location: string | null;
  readonly contentType: string | null;
  readonly text: string;
}

/** The address of a path at another member. */
export function memberUrl(httpAddr: string, path: string, { tls: { scheme } }: MemberClient): URL {
  return new URL(path, `${scheme}://${httpAddr}`);
}

/**
 * One HTTP request to another member and its whole answer, redirects not followed. Rejects past the time.
 *
 * `fetch` would refuse some ports that an operator may choose, 10080 and 6000 among them, since browsers do.
 */
export async function askMember(url: URL, question: MemberQuestion): Promise<MemberAnswer> {
  const { timeoutMs, signal, name } = question;
  const timed = abortAfter(timeoutMs, signal === undefined ? [] : [signal]);
  const host = name === undefined ? url.host : `${name}${url.port && `:${url.port}`}`;
  try {
    let response = await sendByEitherScheme(url, { ...question, host, signal: timed.signal });
    if (response.statusCode === MISDIRECTED && host !== url.host) {
      // A member that listens on loopback refuses names that it does not know, before it changes anything.
      response.resume();
      response = await sendByEitherScheme(url, { ...question, host: url.host, signal: timed.signal });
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

/** The body of a member's answer to a GET; null if its status is not 200. */
export async function textOf(
  httpAddr: string,
  path: string,
  options: Pick<MemberQuestion, 'timeoutMs' | 'signal' | 'client' | 'name' | 'authorization'>,
): Promise<string | null> {
  try {
    const url = memberUrl(httpAddr, path, options.client);
    const answer = await askMember(url, { method: 'GET', body: null, ...options });
    return answer.status === 200 ? answer.text : null;
  } catch {
    return null;
  }
}

/** The answer of a member, parsed by `schema`; null if it does not match. */
export function parseAnswer<T>(schema: z.ZodType<T>, text: string | null): T | null {
  try {
    return schema.safeParse(JSON.parse(text ?? 'null')).data ?? null;
  } catch {
    return null;
  }
}

interface Attempt extends MemberQuestion {
  /** The `Host` header. */
  readonly host: string;
  readonly signal: AbortSignal;
}

function sendByEitherScheme(url: URL, attempt: Attempt): Promise<IncomingMessage> {
  return send(url, attempt).catch((error: unknown) => {
    if (url.protocol !== 'https:' || !attempt.client.tls.takesPlainHttp || !isWithoutTls(error)) {
      throw error;
    }
    // The cluster moves to TLS, and that member has none yet.
    return send(new URL(url.href.replace(/^https/, 'http')), attempt);
  });
}

/** Each request has a new connection: requests are rare, and one on a kept connection is lost if the other side closes that just then. */
function send(url: URL, { method, body, client, name, host, signal, ...question }: Attempt): Promise<IncomingMessage> {
  const payload = body ?? '';
  const authorization = question.authorization ?? client.authorization;
  const headers = {
    host,
    [levelHeader]: String(levelMax),
    ...(authorization === null ? {} : { authorization }),
    ...(question.expiry === undefined ? {} : { [expiryHeader]: question.expiry }),
    ...(body === null ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(payload) }),
  };
  return new Promise((resolve, reject) => {
    const options = { method, headers, signal, agent: false };
    const servername = name === undefined ? {} : { servername: name };
    const request =
      url.protocol === 'https:'
        ? httpsRequest(url, { ...options, ...client.tls.memberCertificates, ...servername }, resolve)
        : httpRequest(url, options, resolve);
    request.on('error', reject).end(payload);
  });
}

/** Whether the other side answered a handshake by something else. */
function isWithoutTls(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return code === 'EPROTO' || code.startsWith('ERR_SSL_');
}

async function readText(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > ANSWER_BYTES_MAX) {
      throw new Error('its response is too large');
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
