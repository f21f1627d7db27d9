import type { RequestListener } from 'node:http';

/** Bounds the unread bodies that a batch holds, and the time that it takes. */
export const BATCH_REQUESTS_MAX = 64;

/**
 * Starts the requests of one turn of the event loop together. They then pass each step of the framework back to back,
 * while its code is in the processor's caches. The first request of a turn starts at once, since it is often the only
 * one.
 */
export function inBatches(proceed: RequestListener): RequestListener {
  const batch: Parameters<RequestListener>[] = [];
  let isCollecting = false;
  const startBatch = (): void => {
    for (const [request, response] of batch.splice(0)) {
      // Hooks release what they hold on `close`, which a destroyed response may have emitted already.
      if (!response.destroyed) {
        proceed(request, response);
      }
    }
  };
  const endTurn = (): void => {
    isCollecting = false;
    startBatch();
  };
  return (request, response) => {
    if (!isCollecting) {
      isCollecting = true;
      setImmediate(endTurn);
      proceed(request, response);
    } else if (batch.push([request, response]) >= BATCH_REQUESTS_MAX) {
      startBatch();
    }
  };
}
