import type { Change, Holder, Item, WatchLine } from '../../../../src/shared/protocol/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import { queryOf } from '../keys.js';
import type { ErrorOptions, LoopOption } from '../lifetime/background-loop.js';
import type { CallOptions } from '../requests/call.js';
import { isOtherCluster, reconnecting, WatchConnection } from './connection.js';
import type { WatchContext } from './connection.js';
import { selectionOf } from './selection.js';
import type { Selected, Selection } from './selection.js';

/**
 * An event of a watch. Changes are missed only if the loop falls so far behind that they have left the store's history,
 * or if the cluster was restored or rebuilt.
 *
 * - `change`: all watched changes of one revision.
 * - `present`: the keys as they are at this revision. With `initial`, it comes first, and again if changes were missed.
 * - `gone`: changes were missed by a watch without `initial`. All changes after this revision follow, so read the keys
 *   again.
 * - `progress`: nothing has changed up to this revision. It is sent only with the option `progress`.
 */
export type WatchEvent<Value = unknown> =
  | { readonly type: 'change'; readonly revision: number; readonly changes: readonly Change<Value>[] }
  | { readonly type: 'present'; readonly revision: number; readonly items: readonly Item<Value>[] }
  | { readonly type: 'gone' | 'progress'; readonly revision: number };

export interface WatchOptions extends Selected, Omit<CallOptions, 'timeoutMs'>, ErrorOptions, LoopOption {
  /** Begins after this revision. Default: the current one. */
  readonly since?: number | undefined;
  /** Begins with a `present` event, which contains the existing keys. */
  readonly initial?: boolean | undefined;
  /** Adds the previous value to each change. */
  readonly previous?: boolean | undefined;
  /** Omits the values. */
  readonly keysOnly?: boolean | undefined;
  /** Also yields `progress` events. */
  readonly progress?: boolean | undefined;
  /** Called before the first event of another cluster, whose revisions cannot be compared with the earlier ones. @internal */
  readonly onOtherCluster?: (() => void) | undefined;
}

/** The events of a watch over all its connections, including `progress`. */
export function watchEvents<Value>(
  context: WatchContext,
  options: WatchOptions,
): AsyncGenerator<WatchEvent<Value>, never> {
  let position: WatchPosition<Value> | undefined;
  // Made inside the loop, which reports an invalid key like any other refusal.
  return reconnecting(context, () => (position ??= new WatchPosition<Value>(context, options)).resume());
}

/** Where a watch stands in the history of its cluster. */
class WatchPosition<Value> {
  private selection: Selection;
  /** Everything up to this revision was delivered; null: the watch starts at the present. */
  private cursor: number | null;
  private clusterId: string | null = null;
  /** Whether changes were missed since the last event. */
  private isGone = false;
  /** Whether the last connection broke before it got past the cursor, although the store was ahead. */
  private isStuck = false;

  constructor(
    private readonly context: WatchContext,
    private readonly options: WatchOptions,
  ) {
    this.selection = selectionOf(context.keyNames.fullSelection(options));
    this.cursor = options.since ?? null;
  }

  /** The events of one connection. Returns if the store cannot continue at the cursor: the next call starts at the present. */
  async *resume(): AsyncGenerator<WatchEvent<Value>, void> {
    const connection = await this.connect();
    if (connection !== null) {
      yield* this.eventsOf(connection);
    }
    this.restart();
  }

  private async *eventsOf(connection: WatchConnection<Value>): AsyncGenerator<WatchEvent<Value>, void> {
    const behindAt = this.cursor !== null && this.cursor < connection.revision ? this.cursor : null;
    // What belongs to a revision that was cut comes again on the next connection.
    const parts: Change<Value>[] = [];
    try {
      for await (const line of connection.lines()) {
        if (line.event === 'gone') {
          return;
        }
        const event = this.eventOf(line, parts);
        // A resumed watch first repeats its cursor. If it keeps breaking at the next change, that must not pass for being up to date.
        if (event !== null && !(this.isStuck && event.revision === behindAt)) {
          this.cursor = event.revision;
          this.isGone = false;
          yield event;
        }
      }
    } catch (error) {
      this.isStuck = behindAt !== null && this.cursor === behindAt && !connection.isClosedByNode;
      if (hasCode(error, 'PARSE_FAILED')) {
        // The history keeps that value, also once it is corrected.
        this.restart();
      }
      throw error;
    }
  }

  private restart(): void {
    this.cursor = null;
    this.isGone = true;
  }

  /** @returns Null if the cursor means nothing to the store. */
  private async connect(): Promise<WatchConnection<Value> | null> {
    const { cursor } = this;
    const connection = await this.open().catch((error: unknown) => {
      // A cursor that is ahead of the store is an invalid parameter.
      if (hasCode(error, 'REVISION_GONE') || (cursor !== null && hasCode(error, 'INVALID_PARAMETER'))) {
        return null;
      }
      throw error;
    });
    const clusterId = connection?.clusterId ?? null;
    const isOther = isOtherCluster(this.clusterId, clusterId);
    this.clusterId = clusterId ?? this.clusterId;
    if (isOther) {
      this.options.onOtherCluster?.();
    }
    if (isOther && cursor !== null) {
      connection?.close();
      return null;
    }
    return connection;
  }

  /** Only a refusal shows how much room a JWT, cookies and proxies leave for the query. */
  private async open(): Promise<WatchConnection<Value>> {
    try {
      return await WatchConnection.open<Value>(this.context, this.path);
    } catch (error) {
      const isTooLong = error instanceof RaftdbError && (error.status === 414 || error.status === 431);
      const shortened = isTooLong ? this.selection.shortened() : null;
      if (shortened === null) {
        throw error;
      }
      this.selection = shortened;
      return this.open();
    }
  }

  private get path(): string {
    const { initial, previous, keysOnly } = this.options;
    const query = queryOf({ ...(this.cursor === null ? { initial } : { since: this.cursor }), previous, keysOnly });
    const named = this.selection.query;
    return `/watch${query}${named.length === 0 ? '' : (query === '' ? '?' : '&') + named}`;
  }

  /** @param parts - Collects the changes of a revision that has several lines. @returns Null if the line completes no event. */
  private eventOf(line: WatchLine<Value>, parts: Change<Value>[]): WatchEvent<Value> | null {
    const { revision } = line;
    const { keyNames } = this.context;
    switch (line.event) {
      case 'change': {
        // The server splits events at 1 MiB, which keeps their changes below the limit on arguments.
        parts.push(...line.changes.filter(this.selection.includes).map((change) => keyNames.relativeItem(change)));
        if (line.more === true) {
          return null;
        }
        return parts.length === 0
          ? { type: 'progress', revision }
          : { type: 'change', revision, changes: parts.splice(0) };
      }
      case 'synced': {
        const puts = parts.splice(0).filter((change) => change.type === 'put');
        return { type: 'present', revision, items: puts.map(itemOf) };
      }
      case 'progress':
        // The first event of a watch that starts again says from where.
        return this.cursor === null && this.options.initial === true
          ? null
          : { type: this.isGone ? 'gone' : 'progress', revision };
      default:
        return null;
    }
  }
}

/** The key as it is after a change. */
export function itemOf<Value>(change: Extract<Change<Value>, { type: 'put' }>): Item<Value> {
  const { type, previous, ...item } = change;
  return item;
}

/** See `RaftdbClient.followHolder`. Yields undefined where a node only confirms the holder. */
export function holderEvents<Value>(
  context: WatchContext,
  lock: string,
): AsyncGenerator<Holder<Value> | null | undefined, never> {
  let clusterId: string | null = null;
  /** Of the holder that was delivered last; 0: nobody. */
  let fence: number | undefined;
  return reconnecting(context, async function* () {
    const connection = await WatchConnection.open<Value>(
      context,
      `/watch${queryOf({ lock: context.keyNames.full(lock) })}`,
    );
    if (isOtherCluster(clusterId, connection.clusterId) && fence !== 0) {
      fence = undefined;
    }
    clusterId = connection.clusterId ?? clusterId;
    for await (const line of connection.lines()) {
      if (line.event === 'holder') {
        const before = fence;
        fence = line.holder?.fence ?? 0;
        yield fence === before ? undefined : line.holder && context.keyNames.relativeHolder(line.holder);
      }
    }
  });
}
