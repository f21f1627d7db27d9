import { once } from 'node:events';
import { request as plainRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as secureRequest } from 'node:https';

const responseBytesMax = 1024 * 1024;

export interface JsonRequest {
  readonly method?: 'GET' | 'POST' | 'PUT';
  readonly body?: unknown;
  /** Replaces the public CAs. */
  readonly ca?: Buffer | string | undefined;
  readonly bearer?: string | undefined;
  readonly signal: AbortSignal;
}

/** A response with a status from 300 on. */
export class StatusError extends Error {
  constructor(
    readonly status: number,
    request: string,
  ) {
    super(`${request} returned status ${status}`);
  }
}

/** Asks a server outside the cluster, and follows no redirect. Unlike `fetch`, it takes a CA. @throws StatusError, or another Error. */
export async function requestJson(
  url: string,
  { method = 'GET', body, ca, bearer, signal }: JsonRequest,
): Promise<unknown> {
  const headers = {
    'user-agent': 'raftdb',
    ...(body !== undefined && { 'content-type': 'application/json' }),
    ...(bearer !== undefined && { authorization: `Bearer ${bearer}` }),
  };
  const send = new URL(url).protocol === 'https:' ? secureRequest : plainRequest;
  const request = send(url, { method, headers, ca, signal, agent: false });
  // After the headers, the response reports a failure.
  request.on('error', () => undefined).end(body === undefined ? undefined : JSON.stringify(body));
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const { statusCode = 0 } = response;
    if (statusCode >= 300) {
      throw new StatusError(statusCode, `${method} ${url}`);
    }
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > responseBytesMax) {
        throw new Error(`${url} returned more than ${responseBytesMax} bytes`);
      }
    }
    return JSON.parse(new TextDecoder().decode(Buffer.concat(chunks)));
  } finally {
    request.destroy();
  }
}
