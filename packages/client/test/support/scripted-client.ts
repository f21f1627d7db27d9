import { jest } from '@jest/globals';
import { Random } from '../../../../src/shared/lib/random.js';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import { systemRuntime } from '../../src/runtime.js';
import type { Runtime } from '../../src/runtime.js';

export interface Sent {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal: AbortSignal;
  readonly atMs: number;
}

/** A client whose requests `respond` answers, with the number of each from 1. Its probes find a healthy cluster. */
export function scriptedClient(
  respond: (request: Sent, number: number) => Response | Promise<Response>,
  options: Partial<ClientOptions> = {},
): { readonly client: RaftdbClient; readonly sent: Sent[] } {
  const sent: Sent[] = [];
  const transport = new FetchTransport(async (url, init) => {
    const { pathname, search } = new URL(url);
    const request = { ...init, path: pathname + search, atMs: performance.now() } as Sent;
    return pathname === '/probe' ? Response.json({ degraded: false }) : respond(request, sent.push(request));
  });
  return {
    client: new RaftdbClient({ endpoints: '127.0.0.1', transport, runtime: scriptedRuntime(), ...options }),
    sent,
  };
}

/** Its jitter is the same in every run. Its alarms do not poll for a suspension, which is slow for thousands of leases under fake timers. */
export function scriptedRuntime(): Runtime {
  const random = new Random(1);
  return {
    ...systemRuntime,
    setAlarm: (callback, atMs) => systemRuntime.setTimer(callback, Math.max(0, atMs - systemRuntime.nowMs())),
    random: () => random.fraction(),
  };
}

export function problem(status: number, code: string, members: object = {}): Response {
  return Response.json({ code, detail: code, ...members }, { status });
}

/** The response of a frozen node. */
export function silence({ signal }: Sent): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => {
      reject(signal.reason as Error);
    });
  });
}

/** A response that sends `text` and then stays open and silent. */
export function openResponse({ signal }: Sent, text: string): Response {
  return new Response(
    new ReadableStream({
      start(controller) {
        controller.enqueue(new TextEncoder().encode(text));
        signal.addEventListener('abort', () => {
          controller.error(signal.reason);
        });
      },
    }),
  );
}

export function useVirtualTime(): void {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] });
}

/** The result or error of a call after `ms` of virtual time, or `pending`. */
export async function outcomeAfter(ms: number, call: Promise<unknown>): Promise<unknown> {
  const outcome = call.catch((error: unknown) => error);
  await jest.advanceTimersByTimeAsync(ms);
  return Promise.race([outcome, Promise.resolve('pending')]);
}
