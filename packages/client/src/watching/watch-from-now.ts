import { FollowingController } from '../following-controller.js';
import type { Requester } from '../requester.js';
import type { WatchEvent, WatchOptions } from './watch.js';

type Events<Value> = AsyncGenerator<WatchEvent<Value>, void>;

/** Connects at the call. A plain generator would wait for the caller's loop, and miss the changes in between. */
export function watchFromNow<Value>(
  requester: Requester,
  options: WatchOptions,
  open: (options: WatchOptions) => Events<Value>,
): Events<Value> {
  async function* run(): AsyncGenerator<WatchEvent<Value> | null, void> {
    const ending = new FollowingController(options.signal);
    // The first progress event fixes the starting revision.
    const events = open({ ...options, progress: true, signal: ending.signal });
    try {
      const first = events.next();
      requester.startingWatches.add(first, requester.timeoutMs);
      yield null;
      for (let next = await first; next.done !== true; next = await events.next()) {
        if (next.value.type !== 'progress' || options.progress === true) {
          yield next.value;
        }
      }
    } finally {
      ending.abort();
      await events.return();
    }
  }
  const started = run();
  // Takes the null. The generator is now inside its `try`, so `return()` disconnects even before the first event.
  void started.next();
  return started as Events<Value>;
}
