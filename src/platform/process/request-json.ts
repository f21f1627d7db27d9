import { once } from 'node:events';
import { request as plainRequest } from 'node:http';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { request as secureRequest } from 'node:https';
import { socketLookup } from '../../shared/io/name-resolver.js';

const responseBytesMax = 1024 * 1024;

export interface JsonRequest {
  readonly method?: 'GET' | 'POST' | 'PUT';
  readonly body?: unknown;
  /** Replaces the public CAs. An intermediate CA is trusted without its root. */
  readonly ca?: Buffer | string | undefined;
  readonly bearer?: string | undefined;
  /** Bypasses the proxy that `NODE_USE_ENV_PROXY` enables. Plain HTTP always does, since a proxy could alter it. */
  readonly isDirect?: boolean;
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
export async function requestJson(url: string, options: JsonRequest): Promise<unknown> {
  const { method = 'GET', signal } = options;
  const request = send(url, options);
  try {
    // A request does not report its abortion while a proxy has yet to open the tunnel.
    const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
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

function send(url: string, { method, body, ca, bearer, isDirect = false, signal }: JsonRequest): ClientRequest {
  const headers = {
    'user-agent': 'raftdb',
    connection: 'close',
    ...(body !== undefined && { 'content-type': 'application/json' }),
    ...(bearer !== undefined && { authorization: `Bearer ${bearer}` }),
  };
  const isSecure = new URL(url).protocol === 'https:';
  // Only the global agent has Node's proxy settings.
  const agent = isSecure && !isDirect ? undefined : false;
  const options = { method, headers, ca, allowPartialTrustChain: true, signal, agent, lookup: socketLookup() };
  const request = (isSecure ? secureRequest : plainRequest)(url, options);
  // After the headers, the response reports a failure.
  return request.on('error', () => undefined).end(body === undefined ? undefined : JSON.stringify(body));
}
