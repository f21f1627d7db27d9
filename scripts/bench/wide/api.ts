import { once } from 'node:events';
import { Agent, request } from 'node:http';
import type { IncomingMessage, RequestOptions } from 'node:http';
import { createInterface } from 'node:readline';
import type { BenchRequest } from '../load/requests.js';

type Method = BenchRequest['method'];

/** It closes an idle connection before a server does, which would race with the next request. */
const agent = new Agent({ keepAlive: true, timeout: 4000 });

/** A plain caller of an HTTP server. `fetch` needs more time for a small request than the servers do. */
export class Api {
  constructor(readonly url: string) {}

  /** @param body - Sent as JSON unless it is a Buffer. @throws Error unless the status is 2xx. */
  async json<Body>(method: Method, path: string, body?: unknown, signal?: AbortSignal): Promise<Body> {
    return JSON.parse((await this.bytes(method, path, body, signal)).toString()) as Body;
  }

  /** As {@link json}, for any response. */
  async bytes(method: Method, path: string, body?: unknown, signal?: AbortSignal): Promise<Buffer> {
    return bodyOf(await this.open(path, body, { method, agent, signal }));
  }

  /** Passes on each line of a stream. Resolves after the first, with a function that closes the stream. */
  async lines(method: Method, path: string, body: unknown, onLine: (line: string) => void): Promise<() => void> {
    const response = await this.open(path, body, { method, agent });
    const lines = createInterface(response).on('line', onLine);
    // Closing a stream is an error to its reader. After any other, the job misses its events and fails.
    lines.on('error', () => undefined);
    await once(lines, 'line');
    return () => response.destroy();
  }

  private async open(path: string, body: unknown, options: RequestOptions): Promise<IncomingMessage> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(`${this.url}${path}`, options, resolve)
        .on('error', reject)
        .end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
    });
    if ((response.statusCode ?? 0) >= 300) {
      throw new Error(`${options.method} ${path}: ${response.statusCode} ${(await bodyOf(response)).toString()}`);
    }
    return response;
  }
}

async function bodyOf(response: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  await once(
    response.on('data', (chunk: Buffer) => chunks.push(chunk)),
    'end',
  );
  return Buffer.concat(chunks);
}
