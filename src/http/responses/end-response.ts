import type { ServerResponse } from 'node:http';
import type { BodyText } from './http-response.js';
import { SMALL_BODY_BYTES } from '../connections/byte-budget.js';

/** Responses that are complete, but not yet passed to the kernel. */
const corked: ServerResponse[] = [];

/**
 * Sends the body of a response that has its headers. A short text leaves before the event loop continues, directly after those of the
 * same batch: a client that falls asleep between two responses has to be woken for each.
 */
export function endResponse(response: ServerResponse, body: BodyText | null): void {
  if (typeof body !== 'string' || body.length > SMALL_BODY_BYTES) {
    response.end(body ?? undefined);
    return;
  }
  // `end(text)` would queue an empty write behind the text, and the two take Node's slower path for several buffers.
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
    response.uncork();
  }
  for (const response of responses) {
    response.end();
  }
}
