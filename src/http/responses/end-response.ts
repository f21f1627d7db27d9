import type { ServerResponse } from 'node:http';
import type { BodyText } from './http-response.js';
import { SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';

/** Responses that are complete, but not yet passed to the kernel. */
const corked: ServerResponse[] = [];

/**
 * Sends the body of a response that has its headers. Short string bodies of one batch are written back to back before
 * the event loop continues. With gaps between them, the client's process would go to sleep and have to be woken for
 * each.
 */
export function endResponse(response: ServerResponse, body: BodyText | null): void {
  if (typeof body !== 'string' || body.length > SMALL_BODY_BYTES) {
    response.end(body ?? undefined);
    return;
  }
  // `end(text)` would queue an empty write behind the string, and the two take Node's slower path for several buffers.
  response.cork();
  response.write(body);
  if (corked.push(response) === 1) {
    process.nextTick(endCorked);
  }
}

/** Sends the responses that wait for their batch. Call it before destroying a socket that may have one. */
export function endCorked(): void {
  const responses = corked.splice(0);
  for (const response of responses) {
    // TLS completes a write only later, so `end` would follow it with an empty one, which costs a second system call.
    if (!('encrypted' in response.req.socket)) {
      response.uncork();
    }
  }
  for (const response of responses) {
    response.end();
  }
}
