import type { Scope } from '../lifetime/scope.js';
import type { Call } from '../requests/call.js';
import { objectIn } from '../requests/verdict.js';
import type { Exchange, ForwardedResponse, WholeResponse } from './exchange.js';
import { outlastOutage } from './outlast-outage.js';

/** A long poll of a watch. If its node fails, the next one waits for the rest of the time. */
export async function forwardPoll(exchange: Exchange, waitMs: number, scope: Scope): Promise<ForwardedResponse> {
  const { requester, target, call } = exchange;
  const endMs = scope.runtime.nowMs() + waitMs;
  const send = (read: Parameters<Exchange['send']>[0]): Promise<WholeResponse> =>
    outlastOutage(exchange, { scope, endMs }, () => exchange.send(read));
  const poll = (headers: Call['headers']): Promise<ForwardedResponse> =>
    send({
      kind: 'resumablePoll',
      headers,
      waitMs,
      signal: scope,
      prepare: (next) => ({ ...next, path: target.withWait(endMs - scope.runtime.nowMs()).text }),
      isResponseDue: (isLikelyLost) => Promise.resolve(isLikelyLost),
    });
  if (exchange.hasOwnCursor || target.has('lock')) {
    return poll(call.headers);
  }
  if (target.isSet('initial')) {
    // The response begins at once, and can be as large as the store.
    const stream = await outlastOutage(exchange, { scope, endMs }, () =>
      requester.open({ ...call, kind: 'download', signal: scope }, requester.timeoutMs),
    );
    return { status: 200, headers: exchange.headersOf(stream.response), body: stream.bytes() };
  }
  // Without a cursor, a retry would miss the changes since the first attempt.
  const present = await send({ kind: 'read', path: target.withWait(1).text, signal: scope });
  const { revision, events } = objectIn(new TextDecoder().decode(present.body)) ?? {};
  const isEmpty = Array.isArray(events) && events.length === 0;
  return isEmpty ? poll({ ...call.headers, 'last-event-id': String(revision) }) : present;
}
