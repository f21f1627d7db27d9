import type { Holder } from '../../../../src/shared/protocol/answers.js';
import type { WatchClient, WatchContext } from './connection.js';
import { holderEvents, watchEvents } from './watch.js';
import type { WatchEvent, WatchOptions } from './watch.js';

type Events<Value> = AsyncGenerator<WatchEvent<Value>, void>;

/** See `RaftdbClient.watch`. */
export function openWatch<Value>(client: WatchClient, options: WatchOptions): Events<Value> {
  const { keys = [], prefixes = [], since, initial = false, progress = false } = options;
  const isFromNow = since === undefined && !initial;
  const events = deliver<WatchEvent<Value>>(client, options, {
    name: [keys, prefixes].flat().join(', '),
    open: (context) => watchEvents<Value>(context, options),
    isWanted: (event) => progress || event.type !== 'progress',
    isEager: isFromNow,
  });
  if (isFromNow) {
    // Connects, and takes the placeholder. The generator is now inside its `try`, so `return()` disconnects even before the first event.
    void events.next();
  }
  return events;
}

/** See `RaftdbClient.followHolder`. */
export function openHolderWatch<Value>(
  client: WatchClient,
  name: string,
  options: Pick<WatchOptions, 'signal' | 'onError'>,
): AsyncGenerator<Holder<Value> | null, void> {
  return deliver<Holder<Value> | null | undefined>(client, options, {
    name,
    open: (context) => holderEvents<Value>(context, name),
    isWanted: (holder) => holder !== undefined,
    isEager: false,
  }) as AsyncGenerator<Holder<Value> | null, void>;
}

interface Source<Event> {
  readonly name: string;
  readonly open: (context: WatchContext) => AsyncGenerator<Event, never>;
  readonly isWanted: (event: Event) => boolean;
  /** The first `next()` only connects. Otherwise a watch from now would miss the changes between its call and the caller's loop. */
  readonly isEager: boolean;
}

/** Hands events to the program. Throws the reason of its signal, and returns when the client is closed. */
async function* deliver<Event>(
  client: WatchClient,
  { signal, onError, loop }: WatchOptions,
  { name, open, isWanted, isEager }: Source<Event>,
): AsyncGenerator<Event, void> {
  const { requester } = client;
  const { lifecycle } = requester;
  const scope = lifecycle.work.child(signal);
  try {
    const events = open({
      ...client,
      scope,
      loop: loop ?? lifecycle.startLoop(scope, { kind: 'watch', name, onError }),
    });
    const first = events.next();
    if (isEager) {
      holdWritesUntil(first, { requester, scope });
      yield undefined as Event;
    }
    for (let { value } = await first; ; { value } = await events.next()) {
      scope.throwIfAborted();
      if (isWanted(value)) {
        yield value;
      }
    }
  } catch (error) {
    if (!lifecycle.work.isEnded) {
      throw error;
    }
  } finally {
    scope.end();
  }
}

/** The first event fixes the starting revision. A watch that cannot connect within the timeout delays no further writes. */
function holdWritesUntil(
  first: Promise<unknown>,
  { requester, scope }: Pick<WatchContext, 'requester' | 'scope'>,
): void {
  const { startingWatches, timeoutMs } = requester;
  const start: Promise<unknown> = Promise.allSettled([scope.settlesWithin(first, timeoutMs)]).then(() =>
    startingWatches.delete(start),
  );
  startingWatches.add(start);
}
