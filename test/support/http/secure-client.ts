import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';

/** Longer than a node takes for any answer, in milliseconds. */
const attemptMs = 10_000;

/** A client whose certificate is in a folder like that of a node. It reads the files for each request, which has a connection of its own. */
export class SecureClient {
  constructor(private readonly folder: string) {}

  async ask(
    url: string,
    { method = 'GET', key = '' } = {},
  ): Promise<{ readonly status: number; readonly text: string }> {
    const headers = key === '' ? {} : { 'idempotency-key': key };
    const options = { method, headers, agent: false, signal: AbortSignal.timeout(attemptMs) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = url.startsWith('https:')
        ? httpsRequest(url, { ...options, ...this.certificates() }, resolve)
        : httpRequest(url, options, resolve);
      request.on('error', reject).end(key === '' ? '' : JSON.stringify(key));
    });
    const chunks: Buffer[] = [];
    for await (const chunk of response as AsyncIterable<Buffer>) {
      chunks.push(chunk);
    }
    return { status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString('utf8') };
  }

  /** An attempt of {@link RetryingWriters}. */
  readonly put = async (url: string, key: string): Promise<string | null> => {
    try {
      const { status, text } = await this.ask(url, { method: 'PUT', key });
      return status === 200 ? null : `${status} ${text}`;
    } catch (error) {
      return String(error);
    }
  };

  certificates(): { readonly cert: Buffer; readonly key: Buffer; readonly ca: Buffer } {
    const read = (name: string): Buffer => readFileSync(join(this.folder, name));
    return { cert: read('tls.crt'), key: read('tls.key'), ca: read('ca.crt') };
  }
}
