import type { RaftdbClient, RaftdbError } from '../../../packages/client/src/index.js';
import { at } from '../../../src/shared/lib/assert.js';
import { Client } from '../load/clients.js';
import { rawRequest } from '../load/requests.js';
import type { BenchRequest } from '../load/requests.js';

export const writeKinds = ['puts', 'batches', 'transactions'] as const;
export type WriteKind = (typeof writeKinds)[number];

/** `refused`: it certainly changed nothing. `unsent`: all connections were in use. */
export type Outcome = 'completed' | 'refused' | 'unknown' | 'unsent';

/** A program that writes. */
export interface Caller {
  /** The writes of one call. */
  readonly callSize: number;
  /** So many calls at a time keep a cluster busy without overloading it. */
  readonly concurrency: number;
  call(): Promise<Outcome>;
  close(): Promise<unknown>;
}

const KEYS = 100_000;
const REST_BATCH_SIZE = 50;

/** Fewer than a node accepts by default. Without a bound, this process would spend its time and its files on connecting. */
const REST_CONNECTIONS_MAX = 3000;

let keyCount = 0;

/** @param clients - They take turns. They batch only for `batches`. */
export function clientCaller(kind: WriteKind, clients: readonly RaftdbClient[]): Caller {
  const write = (client: RaftdbClient, key: string): Promise<unknown> =>
    kind === 'transactions' ? client.txn({ then: [{ op: 'put', key, value: 1 }] }) : client.put(key, 1);
  // No two open calls have the same key, because the client would send them one after the other.
  const freeNumbers: number[] = [];
  let [numberCount, callCount] = [0, 0];
  return {
    callSize: 1,
    concurrency: kind === 'batches' ? 768 * Math.min(3, clients.length) : 96 * Math.min(12, clients.length),
    call: async () => {
      const number = freeNumbers.pop() ?? (numberCount += 1);
      try {
        await write(at(clients, (callCount += 1) % clients.length), `load/${number}`);
        return 'completed';
      } catch (error) {
        return (error as RaftdbError).mayHaveHappened ? 'unknown' : 'refused';
      } finally {
        freeNumbers.push(number);
      }
    },
    close: () => Promise.all(clients.map((client) => client.close())),
  };
}

/** Sends each request once, on an idle connection or a new one. @param query - With its question mark, or empty. */
export function restCaller(kind: WriteKind, url: URL, query: string): Caller {
  const idle: Client[] = [];
  const all: Client[] = [];
  const callSize = kind === 'batches' ? REST_BATCH_SIZE : 1;
  return {
    callSize,
    concurrency: kind === 'batches' ? 16 : 384,
    call: () =>
      new Promise((resolve) => {
        if (idle.length === 0 && all.length === REST_CONNECTIONS_MAX) {
          resolve('unsent');
          return;
        }
        const client = idle.pop() ?? (all[all.length] = new Client(url));
        client.send(Buffer.from(rawRequest(url.host, requestOf(kind, callSize, query))), ({ status }) => {
          idle.push(client);
          resolve(status === 200 ? 'completed' : status === 503 ? 'refused' : 'unknown');
        });
      }),
    close: () => {
      all.forEach((client) => {
        client.close();
      });
      return Promise.resolve();
    },
  };
}

function requestOf(kind: WriteKind, size: number, query: string): BenchRequest {
  if (kind === 'puts') {
    return { method: 'PUT', path: `/key/${nextKey()}${query}`, body: '1' };
  }
  const puts = Array.from({ length: size }, () => ({ op: 'put', key: nextKey(), value: 1 }));
  return kind === 'batches'
    ? { method: 'POST', path: `/batch${query}`, body: JSON.stringify({ operations: puts }) }
    : { method: 'POST', path: `/txn${query}`, body: JSON.stringify({ then: puts }) };
}

function nextKey(): string {
  keyCount += 1;
  return `load/${keyCount % KEYS}`;
}
