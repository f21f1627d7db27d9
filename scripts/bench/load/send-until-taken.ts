import { setTimeout as pause } from 'node:timers/promises';
import type { BenchRequest } from './requests.js';

/**
 * Repeats a request that is refused with Retry-After.
 *
 * @returns The body of the response.
 * @throws Error for any other status than 2xx.
 */
export async function sendUntilTaken(url: string, { method, path, body }: BenchRequest): Promise<string> {
  for (;;) {
    const response = await fetch(url + path, { method, body, headers: { 'content-type': 'application/json' } });
    const text = await response.text();
    const retryAfter = response.headers.get('retry-after');
    if (response.ok) {
      return text;
    }
    if (response.status !== 503 || retryAfter === null) {
      throw new Error(`${method} ${path.slice(0, 80)} at ${url} got ${response.status}: ${text}`);
    }
    await pause(Number(retryAfter) * 1000);
  }
}
