import type { WatchLine } from '../../../../src/api/answers.js';
import { limitPauseMs } from '../back-off.js';
import { RaftdbError } from '../errors.js';
import { FollowingController } from '../following-controller.js';
import { pause } from '../pause.js';
import { isPassing } from '../requester.js';
import type { Requester } from '../requester.js';

/** A node sends something every 15 seconds. One that is silent for longer is gone, or the way to it. */
const silenceMsMax = 40_000;

/** The lines of one answer to `GET /watch`. Ends with the answer, or when the node is silent for too long. */
export async function* linesOf<Value>(
  requester: Requester,
  path: string,
  signal: AbortSignal,
): AsyncGenerator<WatchLine<Value>, void> {
  const ending = new FollowingController(signal);
  const end = (): void => {
    ending.abort(new Error('the node is silent'));
  };
  let timer = setTimeout(end, silenceMsMax);
  try {
    const answer = await requester.open({
      method: 'GET',
      path,
      headers: { accept: 'application/x-ndjson' },
      signal: ending.signal,
    });
    for await (const line of answer.lines()) {
      clearTimeout(timer);
      timer = setTimeout(end, silenceMsMax);
      if (line !== '') {
        yield requester.format.parse(line) as WatchLine<Value>;
      }
    }
  } finally {
    clearTimeout(timer);
    ending.unfollow();
  }
}

/** Follows answer after answer, for as long as the signal says. `open` is asked for the path of each. */
export async function* lasting<Value>(
  requester: Requester,
  open: () => string,
  signal: AbortSignal,
): AsyncGenerator<WatchLine<Value> | 'broken', void> {
  for (;;) {
    signal.throwIfAborted();
    const path = open();
    // Not all clients of a lost node come to the next one at once.
    let pauseMs = 200 * Math.random();
    try {
      yield* linesOf<Value>(requester, path, signal);
    } catch (error) {
      signal.throwIfAborted();
      if (!isBroken(error)) {
        throw error;
      }
      pauseMs = limitPauseMs(error) ?? pauseMs;
    }
    yield 'broken';
    await pause(pauseMs, signal);
  }
}

/** Whether a later attempt can succeed: no node was reached, none could answer, or a connection ended. */
function isBroken(error: unknown): boolean {
  return !(error instanceof RaftdbError) || isPassing(error);
}
