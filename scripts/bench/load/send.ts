import { latenciesOf } from '../figures.js';
import type { Latencies } from '../figures.js';
import { openClients } from './clients.js';
import type { Answer, Client } from './clients.js';
import { rawRequest } from './requests.js';
import type { Load } from './requests.js';
import { hasWrk, sendByWrk } from './wrk.js';

/** Time for answers after the last request was due, in milliseconds. */
const LAST_ANSWERS_MS = 15_000;

/** The answers to requests that a server may refuse. */
export interface Outcome {
  /** 2xx, measured from when a request was due: waiting for a free connection counts. */
  readonly accepted: Latencies;
  /** 2xx, measured from when a request was sent. */
  readonly served: Latencies;
  /** 503 or 429. */
  readonly refused: Latencies;
  readonly refusedWithoutRetryAfter: number;
  /** Requests with another status or without an answer. */
  readonly others: number;
  /** Requests that were due and found no free connection. */
  readonly unsent: number;
  /** From the first request to the last answer. */
  readonly seconds: number;
}

/** Each client sends a request as soon as the one before is answered. @throws Error when one answer is not 2xx. */
export async function sendInTurn(load: Load): Promise<Latencies & { readonly seconds: number }> {
  if (hasWrk()) {
    return sendByWrk(load);
  }
  const { accepted, refused, others, seconds } = await offer(load);
  if (refused.count + others > 0 || accepted.count === 0) {
    throw new Error(`of the requests to ${load.url} ${refused.count + others} failed`);
  }
  return { ...accepted, seconds };
}

/**
 * Sends requests that may be refused.
 *
 * @param rate - Requests per second, sent whether or not earlier ones were answered; null: each client sends its next request
 *   once the last one is answered.
 */
export async function offer(load: Load, rate: number | null = null): Promise<Outcome> {
  const { host } = new URL(load.url);
  const raw = load.requests.map((request) => Buffer.from(rawRequest(host, request)));
  const clients = await openClients(load.url, load.clients);
  const closeAll = (): void => {
    clients.forEach((client) => {
      client.close();
    });
  };
  const timer = setTimeout(closeAll, load.seconds * 1000 + LAST_ANSWERS_MS);
  const tally = new Tally();
  const startMs = performance.now();
  const unsent = await sendAll({ clients, raw, seconds: load.seconds, rate, tally });
  clearTimeout(timer);
  closeAll();
  return { ...tally.outcome(), unsent, seconds: (performance.now() - startMs) / 1000 };
}

interface Sending {
  readonly clients: readonly Client[];
  readonly raw: readonly Uint8Array[];
  readonly seconds: number;
  readonly rate: number | null;
  readonly tally: Tally;
}

/** @returns The number of requests that were due and found no free connection. */
function sendAll({ clients, raw, seconds, rate, tally }: Sending): Promise<number> {
  const total = rate === null ? Infinity : Math.floor(rate * seconds);
  const startMs = performance.now();
  const free = [...clients];
  return new Promise((resolve) => {
    let next = 0;
    let isOver = false;
    const sendDue = (): void => {
      const nowMs = performance.now();
      while (!isOver && next < total && free.length > 0) {
        const dueMs = rate === null ? nowMs : startMs + (next * 1000) / rate;
        if (dueMs > nowMs) {
          break;
        }
        const client = free.pop();
        client?.send(raw[next % raw.length] ?? Buffer.alloc(0), (answer) => {
          tally.note(answer, dueMs);
          free.push(client);
          sendDue();
        });
        next += 1;
      }
      isOver ||= nowMs >= startMs + seconds * 1000;
      if (isOver && free.length === clients.length) {
        clearInterval(timer);
        resolve(rate === null ? 0 : total - next);
      }
    };
    const timer = setInterval(sendDue, 1);
  });
}

class Tally {
  private readonly acceptedMs: number[] = [];
  private readonly servedMs: number[] = [];
  private readonly refusedMs: number[] = [];
  private refusedWithoutRetryAfter = 0;
  private others = 0;

  note({ status, retryAfter, sentMs }: Answer, dueMs: number): void {
    const nowMs = performance.now();
    if (status >= 200 && status < 300) {
      this.acceptedMs.push(nowMs - dueMs);
      this.servedMs.push(nowMs - sentMs);
    } else if (status === 503 || status === 429) {
      this.refusedMs.push(nowMs - sentMs);
      this.refusedWithoutRetryAfter += retryAfter === null ? 1 : 0;
    } else {
      this.others += 1;
    }
  }

  outcome(): Omit<Outcome, 'unsent' | 'seconds'> {
    return {
      accepted: latenciesOf(this.acceptedMs),
      served: latenciesOf(this.servedMs),
      refused: latenciesOf(this.refusedMs),
      refusedWithoutRetryAfter: this.refusedWithoutRetryAfter,
      others: this.others,
    };
  }
}
