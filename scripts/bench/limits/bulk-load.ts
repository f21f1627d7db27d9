import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { BenchRequest } from '../load/requests.js';

/** Between two small writes on one node, and before a refused one is sent again. */
const PROBE_PAUSE_MS = 50;

/** What a refused bulk client waits, as `Retry-After` asks. */
const RETRY_MS = 1000;

/** Overwrites a key, which a full store accepts too. */
export const smallPut: BenchRequest = { method: 'PUT', path: '/key/probe', body: '1' };

export interface BulkFigures {
  succeeded: number;
  /** 503: nothing was changed. */
  refused: number;
  /** 504, or no response. */
  unknown: number;
  bulkMibPerS: number;
  smallPuts: number;
  /** From the first attempt to the acknowledgement. */
  smallPutMaxMs: number;
}

interface BulkLoad {
  readonly urls: readonly string[];
  readonly requests: readonly BenchRequest[];
  readonly connections: number;
}

/** Sends bulk requests to all nodes, and beside them one small write at a time to each, until `whileRunning` resolves. */
export async function underBulkLoad(
  { urls, requests, connections }: BulkLoad,
  whileRunning: () => Promise<void>,
): Promise<BulkFigures> {
  const figures = { succeeded: 0, refused: 0, unknown: 0, bulkMibPerS: 0, smallPuts: 0, smallPutMaxMs: 0 };
  const ended = new AbortController();
  const isRunning = (): boolean => !ended.signal.aborted;
  const sinceMs = performance.now();
  let bytes = 0;
  const sendBulk = async (url: string, request: BenchRequest): Promise<void> => {
    const send = senderOf(url, request);
    while (isRunning()) {
      const reply = await send();
      figures[reply.status === 200 ? 'succeeded' : reply.status === 503 ? 'refused' : 'unknown'] += 1;
      bytes += reply.status === 200 ? reply.bytes : 0;
      await pause(reply.status === 200 ? 0 : RETRY_MS);
    }
  };
  const probe = async (url: string): Promise<void> => {
    const send = senderOf(url, smallPut);
    while (isRunning()) {
      await pause(PROBE_PAUSE_MS);
      const sentMs = performance.now();
      while ((await send()).status !== 200 && isRunning()) {
        await pause(PROBE_PAUSE_MS);
      }
      figures.smallPuts += 1;
      figures.smallPutMaxMs = Math.max(figures.smallPutMaxMs, performance.now() - sentMs);
    }
  };
  const clients = [
    ...urls.map(probe),
    ...Array.from({ length: connections }, (_, place) =>
      sendBulk(urls[place % urls.length] ?? '', requests[place % requests.length] ?? smallPut),
    ),
  ];
  try {
    await whileRunning();
  } finally {
    ended.abort();
    await Promise.all(clients);
  }
  return { ...figures, bulkMibPerS: bytes / 2 ** 20 / ((performance.now() - sinceMs) / 1000) };
}

/**
 * `fetch` would encode and copy the body each time, on the processors of the nodes and in the event loop that times the small writes.
 *
 * @returns A function that sends the request. Its status is 0 without a response, and its bytes are those of both bodies.
 */
function senderOf(url: string, { method, path, body }: BenchRequest): () => Promise<{ status: number; bytes: number }> {
  const encoded = Buffer.from(body ?? '');
  return async () => {
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        httpRequest(url + path, { method, signal: AbortSignal.timeout(60_000) }, resolve)
          .on('error', reject)
          .end(encoded);
      });
      let bytes = encoded.length;
      await finished(response.on('data', ({ length }: Buffer) => (bytes += length)));
      return { status: response.statusCode ?? 0, bytes };
    } catch {
      return { status: 0, bytes: 0 };
    }
  };
}
