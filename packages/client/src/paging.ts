import type { Page } from '../../../src/shared/protocol/answers.js';
import { Scope } from './lifetime/scope.js';
import type { Runtime } from './runtime.js';

/** The options in which a later page differs from the first. */
interface Position {
  readonly after?: string;
  readonly revision?: number;
  readonly signal?: AbortSignal;
}

/**
 * All pages of a listing, at the revision of the first.
 *
 * Many callers stop within the first page. Once one has gone beyond it, the node prepares each page while the caller handles the one
 * before. That request is canceled if the caller stops, and its error is thrown only if the caller asks for its page.
 *
 * @param signal - The caller's, which `read` must apply to the first page itself.
 */
export async function* allPages<Listed extends Pick<Page, 'next' | 'revision'>>(
  runtime: Runtime,
  read: (position: Position) => Promise<Listed>,
  signal?: AbortSignal,
): AsyncGenerator<Listed, void> {
  const first = await read({});
  yield first;
  const scope = new Scope(runtime, [signal]);
  const readAfter = ({ next, revision }: Listed): Promise<Listed> | null =>
    next === null ? null : read({ after: next, revision, signal: scope.signal });
  try {
    let following = readAfter(first);
    while (following !== null) {
      const page = await following;
      following = readAfter(page);
      await untilSent(following, runtime);
      yield page;
    }
  } finally {
    scope.end();
  }
}

/**
 * A request leaves at the end of the turn, which a caller that only computes would put off until it needs the response. Under the fake
 * timers of a test no turn ends, so the response ends the wait too.
 */
function untilSent(request: Promise<unknown> | null, runtime: Runtime): Promise<unknown> {
  return Promise.race([
    Promise.allSettled([request]),
    new Promise<void>((resolve) => {
      runtime.afterTurn(resolve);
    }),
  ]);
}
