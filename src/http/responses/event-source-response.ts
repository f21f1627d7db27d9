import type { FastifyRequest } from 'fastify';
import { HttpResponse } from './http-response.js';

const transientStatuses = [429, 503, 504];

/**
 * Turns a transient error into an `end` event if the client is an `EventSource`, which never reconnects after a status
 * other than 200.
 *
 * The event repeats the client's cursor, because nothing was sent after it.
 */
export function eventSourceResponse(request: FastifyRequest, response: HttpResponse): HttpResponse {
  const { status, headers: types, body } = response;
  if (!transientStatuses.includes(status) || !isFromEventSource(request)) {
    return response;
  }
  const isProblem = typeof body === 'string' && types.some((value) => value.startsWith('application/problem+json'));
  if (!isProblem) {
    return response;
  }
  const { code, limit } = JSON.parse(body) as { code: string; limit?: string };
  if (status === 429 && limit === undefined) {
    // The cause is a wrong token, which reconnecting does not repair.
    return response;
  }
  const cursor = request.headers['last-event-id'] ?? /[?&]since=(\d+)/.exec(request.url)?.[1] ?? 0;
  const data = JSON.stringify({ revision: Number(cursor) || 0, reason: code });
  return new HttpResponse(200, ['content-type', 'text/event-stream; charset=utf-8'], `event: end\ndata: ${data}\n\n`);
}

/** Requests other than a streamed watch may accept an event stream too, but would take the status 200 for a success. */
function isFromEventSource({ method, url, headers }: FastifyRequest): boolean {
  const isStream = method === 'GET' && /^\/watch(?:$|\?)/.test(url) && !/[?&]wait=/.test(url);
  return isStream && headers.accept?.includes('text/event-stream') === true;
}
