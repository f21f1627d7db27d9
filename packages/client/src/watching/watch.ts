import type { Change, Holder, Item } from '../../../../src/api/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import { queryOf } from '../keys.js';
import type { CallOptions, Requester } from '../requester.js';
import { lasting } from './lines.js';
import { selectionOf } from './selection.js';
import type { Selected } from './selection.js';

/**
 * What a watch tells.
 *
 * - `change`: all changes of one revision that were asked for.
 * - `present`: the keys as they are at this revision. It comes first with `initial`, and again where changes were missed: the program
 *   was away for longer than the store remembers, or the data were restored.
 * - `gone`: without `initial`, changes were missed. All after this revision follow, so read the keys anew when you get it.
 * - `progress`: nothing has happened up to this revision. Only with `progress`.
 */
export type WatchEvent<Value = unknown> =
  | { readonly type: 'change'; readonly revision: number; readonly changes: readonly Change<Value>[] }
  | { readonly type: 'present'; readonly revision: number; readonly items: readonly Item<Value>[] }
  | { readonly type: 'gone' | 'progress'; readonly revision: number };

export interface WatchOptions extends Selected, Omit<CallOptions, 'timeoutMs'> {
  /** Begins after this revision. Default: now. */
  readonly since?: number | undefined;
  /** Tells the present keys first. */
  readonly initial?: boolean | undefined;
  /** Adds the former value to each change. */
  readonly previous?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  readonly progress?: boolean | undefined;
}

/** See `RaftdbClient.watch`. */
export async function* watch<Value>(
  requester: Requester,
  options: WatchOptions & { readonly signal: AbortSignal },
): AsyncGenerator<WatchEvent<Value>, void> {
  const { progress = false, signal } = options;
  /** Everything up to this revision was told; null: nothing yet. */
  let cursor = options.since ?? null;
  let isGone = false;
  for (;;) {
    try {
      for await (const event of eventsFrom<Value>(requester, options, cursor)) {
        const { type, revision } = event;
        cursor = revision;
        // The first event of a watch that begins anew says from where.
        if (isGone && type === 'progress') {
          yield { type: 'gone', revision };
        } else if (type !== 'progress' || progress) {
          yield event;
        }
        isGone = false;
      }
    } catch (error) {
      signal.throwIfAborted();
      if (!isLost(error, cursor)) {
        throw error;
      }
      isGone = true;
      cursor = null;
    }
  }
}

/** Whether the store cannot go on after the cursor. One that is ahead of the store is a wrong parameter. */
function isLost(error: unknown, cursor: number | null): boolean {
  // The history can also end while the present keys arrive, when there is no cursor yet.
  return hasCode(error, 'REVISION_GONE') || (cursor !== null && hasCode(error, 'INVALID_PARAMETER'));
}

/** The events after a revision, over lost connections. @throws RaftdbError `REVISION_GONE`. */
async function* eventsFrom<Value>(
  requester: Requester,
  options: WatchOptions & { readonly signal: AbortSignal },
  since: number | null,
): AsyncGenerator<WatchEvent<Value>, void> {
  let cursor = since;
  let parts: Change<Value>[] = [];
  const { query, includes } = selectionOf(options);
  const isPresent = (): boolean => cursor === null && options.initial === true;
  for await (const line of lasting<Value>(requester, () => pathFor(options, query, cursor), options.signal)) {
    if (line === 'broken') {
      // What belongs to a revision that was cut comes again.
      parts = [];
      continue;
    }
    const { revision } = line;
    switch (line.event) {
      case 'change':
        // The server splits events at 1 MiB, which keeps their changes below the limit on arguments.
        parts.push(...line.changes.filter(includes));
        if (line.more !== true) {
          cursor = revision;
          yield eventOf(revision, parts);
          parts = [];
        }
        break;
      case 'synced': {
        const items = parts.filter((change) => change.type === 'put');
        cursor = revision;
        yield { type: 'present', revision, items: items.map(itemOf) };
        parts = [];
        break;
      }
      case 'progress':
        if (!isPresent()) {
          cursor = revision;
          yield { type: 'progress', revision };
        }
        break;
      case 'gone':
        throw new RaftdbError('The watch fell behind the retained history.', { code: 'REVISION_GONE', status: null });
      case 'holder':
      case 'end':
      // The next answer says more.
    }
  }
}

function eventOf<Value>(revision: number, changes: readonly Change<Value>[]): WatchEvent<Value> {
  return changes.length === 0 ? { type: 'progress', revision } : { type: 'change', revision, changes };
}

/** The key as it is after a change. */
export function itemOf<Value>(change: Extract<Change<Value>, { type: 'put' }>): Item<Value> {
  const { type, previous, ...item } = change;
  return item;
}

function pathFor({ initial, previous, keysOnly }: WatchOptions, named: string, cursor: number | null): string {
  const begin = cursor === null ? { initial } : { since: cursor };
  const query = queryOf({ ...begin, previous, keysOnly });
  return `/watch${query}${named.length === 0 ? '' : (query === '' ? '?' : '&') + named}`;
}

/** See `RaftdbClient.followHolder`. */
export async function* followHolder<Value>(
  requester: Requester,
  lock: string,
  signal: AbortSignal,
): AsyncGenerator<Holder<Value> | null, void> {
  let told: number | null | undefined;
  for await (const line of lasting<Value>(requester, () => `/watch${queryOf({ lock })}`, signal)) {
    if (line !== 'broken' && line.event === 'holder' && told !== (line.holder?.fence ?? null)) {
      told = line.holder?.fence ?? null;
      yield line.holder;
    }
  }
}
