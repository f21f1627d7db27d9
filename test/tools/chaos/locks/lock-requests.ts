import type { Client, Reply } from '../workload/client.js';
import { lockName, lockTtlMs } from './counter.js';

/**
 * Asks for the lock once.
 *
 * @param turn - Names the holder, and is the `Idempotency-Key`: a repetition goes on at the place of the first request.
 */
export function askForLock(client: Client, turn: string, waitMs: number): Promise<Reply> {
  return client.ask({
    kind: 'lock',
    method: 'POST',
    path: `/lock/${lockName}`,
    query: `wait=${waitMs}ms`,
    waitMs,
    headers: { 'idempotency-key': turn },
    body: JSON.stringify({ ttl: `${lockTtlMs}ms`, value: turn }),
  });
}

export function askToUnlock(client: Client, fence: number): Promise<Reply> {
  return client.ask({ kind: 'unlock', method: 'DELETE', path: `/lock/${lockName}`, query: `fence=${fence}` });
}

export function askToKeepAlive(client: Client, lease: string): Promise<Reply> {
  return client.ask({ kind: 'keepalive', method: 'POST', path: `/lease/${lease}/keepalive` });
}

/** Whether the answer says for certain that the request was carried out or refused. */
export function isDecided({ meaning }: Reply): boolean {
  return meaning === 'done' || meaning === 'refused';
}
