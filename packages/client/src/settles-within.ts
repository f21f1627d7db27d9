import { FollowingController } from './following-controller.js';
import { pause } from './pause.js';

/** Whether `work` resolves or rejects within `ms`. Leaves no timer behind. @throws The reason of the signal. */
export async function settlesWithin(work: Promise<unknown>, ms: number, signal?: AbortSignal): Promise<boolean> {
  const waiting = new FollowingController(signal);
  try {
    return await Promise.race([
      Promise.allSettled([work]).then(() => true),
      pause(ms, waiting.signal).then(() => false),
    ]);
  } finally {
    waiting.abort();
  }
}
