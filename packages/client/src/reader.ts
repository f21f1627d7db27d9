import type {
  FolderPage,
  History,
  Holder,
  Item,
  LockPage,
  LockStatus,
  Page,
  PastChange,
} from '../../../src/shared/protocol/answers.js';
import { callNames, checkOptions, requireText } from './check-options.js';
import { hasCode } from './errors.js';
import { exactJson, unquoted } from './exact-json.js';
import { entriesOf } from './folders.js';
import type { Folder } from './folders.js';
import type { JsonFormat } from './json-format.js';
import { pathOf, queryOf, survivesInPath } from './keys.js';
import type { Query } from './keys.js';
import { lockPath } from './locking/lock-request.js';
import type { Namespace } from './namespace.js';
import { getOperation } from './operations.js';
import { allPages } from './paging.js';
import { kindAt } from './requests/call.js';
import type { Call, CallOptions, Operation } from './requests/call.js';
import type { Requester } from './requests/requester.js';
import { isBytes } from './values/bytes.js';
import { ambiguous, parsePlainValue } from './values/plain-value.js';
import { Writer } from './writer.js';

/** How fresh a read is. */
export interface ReadOptions extends CallOptions {
  /**
   * Without a level, a read is `consistent`: it sees every earlier write. `default` returns the leader's state, which
   * can lag for a moment after an election. `stale` returns the state of the node that responds.
   */
  readonly level?: 'stale' | 'default' | 'consistent' | undefined;
  /** Waits until the node has this revision. */
  readonly minRevision?: number | undefined;
  /** Reads as of this revision. */
  readonly revision?: number | undefined;
}

export interface ListOptions extends ReadOptions {
  /** Begins after this key. */
  readonly after?: string | undefined;
  /** The number of items to fetch in one request. */
  readonly pageSize?: number | undefined;
  /** Omits the values. */
  readonly keysOnly?: boolean | undefined;
}

export interface FolderOptions extends ListOptions {
  /** Keys that contain this after the prefix are grouped into folders. */
  readonly delimiter?: string | undefined;
}

export interface HistoryOptions extends CallOptions, Pick<ListOptions, 'pageSize' | 'level'> {
  /** Returns only the changes before this revision. */
  readonly before?: number | undefined;
}

/** What a feature that is built on reads and locks needs of its client. */
export interface ClientParts {
  readonly store: Reader;
  readonly requester: Requester;
  readonly keyNames: Namespace;
}

const readNames = ['level', 'minRevision', 'revision', ...callNames] as const;
const listNames = [...readNames, 'after', 'pageSize', 'keysOnly'] as const;

/** Adds the reads of keys and locks to the writes. */
export class Reader extends Writer {
  /** Returns the value of a key, or undefined if it is missing. Bytes are returned as a `Uint8Array`. */
  async get<Value = unknown>(key: string, options: ReadOptions = {}): Promise<Value | undefined> {
    checkOptions('get', options, readNames);
    const { format } = this.requester;
    const full = this.keyNames.full(key);
    // `exactJson` finds values by the member name `value`, which the plain form lacks.
    if (survivesInPath(full) && format !== exactJson) {
      const call = readCall(
        pathOf(full) + readQuery(options, {}),
        options,
        getOperation({ key: full, options, format }, 'value'),
      );
      const value = await unlessMissing(
        this.requester.parsed<Value | typeof ambiguous>(call, (text, response) =>
          parsePlainValue(text, response, format),
        ),
      );
      if (value !== ambiguous) {
        return value;
      }
    }
    return (await this.getItem<Value>(key, options))?.value;
  }

  /** Returns a key with its value and revisions, or undefined if it is missing. */
  async getItem<Value = unknown>(key: string, options: ReadOptions = {}): Promise<Item<Value> | undefined> {
    checkOptions('getItem', options, readNames);
    const item = await this.readItem<Value>(this.keyNames.full(key), options, this.requester.format);
    return item && this.keyNames.relativeItem(item);
  }

  /**
   * Returns a value as the contents of a file: bytes unchanged, a string in UTF-8, and other JSON as it is stored. It
   * returns undefined if the key is missing.
   */
  async getRaw(key: string, options: ReadOptions = {}): Promise<Uint8Array | undefined> {
    checkOptions('getRaw', options, readNames);
    // Unlike the body of `?raw=true`, an item cannot be confused with the page of a proxy.
    const item = await this.readItem(this.keyNames.full(key), options, exactJson);
    if (item === undefined || isBytes(item.value)) {
      return item?.value as Uint8Array | undefined;
    }
    return new TextEncoder().encode(unquoted(exactJson.stringify(item.value)));
  }

  /** Iterates over all keys that begin with a prefix, in byte order. All pages are read at one revision. */
  async *list<Value = unknown>(prefix = '', options: ListOptions = {}): AsyncGenerator<Item<Value>, void> {
    checkOptions('list', options, listNames);
    for await (const { items } of this.pages<Value>(prefix, options)) {
      for (const item of this.whileWanted(items, options)) {
        yield item;
      }
    }
  }

  /**
   * Like {@link list}, for one level under a prefix. It yields items, and `{ prefix }` for each folder. The default
   * delimiter is `/`.
   */
  async *children<Value = unknown>(
    prefix = '',
    options: FolderOptions = {},
  ): AsyncGenerator<Item<Value> | Folder, void> {
    checkOptions('children', options, [...listNames, 'delimiter']);
    for await (const page of this.pages<Value>(prefix, { ...options, delimiter: options.delimiter ?? '/' })) {
      for (const entry of this.whileWanted(entriesOf(page), options)) {
        yield entry;
      }
    }
  }

  /**
   * Returns one page as `{ items, prefixes, next, revision }`. With a `delimiter`, `prefixes` lists the folders. A page
   * can be short or empty, so only `next` tells whether more follow.
   */
  async page<Value = unknown>(prefix = '', options: FolderOptions = {}): Promise<FolderPage<Value>> {
    requireText('A prefix', prefix);
    checkOptions('page', options, [...listNames, 'delimiter']);
    const { keyNames } = this;
    const after = options.after === undefined ? undefined : keyNames.fullPrefix(options.after);
    return keyNames.relativePage(await this.readPage<Value>(keyNames.fullPrefix(prefix), { ...options, after }));
  }

  /** Counts the keys that begin with a prefix. */
  async count(prefix = '', options: ReadOptions = {}): Promise<number> {
    requireText('A prefix', prefix);
    checkOptions('count', options, readNames);
    const query = readQuery(options, { prefix: this.keyNames.fullPrefix(prefix), countOnly: true });
    return (await this.read<{ count: number }>(`/key${query}`, options)).count;
  }

  /** Iterates over the latest changes of a key, newest first. */
  async *history<Value = unknown>(key: string, options: HistoryOptions = {}): AsyncGenerator<PastChange<Value>, void> {
    checkOptions('history', options, ['before', 'pageSize', 'level', ...callNames]);
    const full = this.keyNames.full(key);
    const [path, named] = survivesInPath(full) ? [pathOf(full)] : ['/key/', full];
    let { before } = options;
    for (;;) {
      const query = readQuery(options, { key: named, history: true, before, limit: options.pageSize });
      const page = await this.read<History<Value>>(path + query, options);
      for (const change of this.whileWanted(page.changes, options)) {
        yield change;
      }
      if (page.next === null) {
        return;
      }
      before = page.next;
    }
  }

  /** Returns the current holder of a lock, or null if it is free. */
  async holder<Value = unknown>(name: string, options: CallOptions = {}): Promise<Holder<Value> | null> {
    checkOptions('holder', options, callNames);
    try {
      return this.keyNames.relativeHolder(await this.read<Holder<Value>>(lockPath(this.keyNames.full(name)), options));
    } catch (error) {
      if (hasCode(error, 'NOT_LOCKED')) {
        return null;
      }
      throw error;
    }
  }

  /** Iterates over the held locks that begin with a prefix, in byte order. */
  async *locks<Value = unknown>(
    prefix = '',
    options: Omit<ListOptions, 'revision' | 'keysOnly'> = {},
  ): AsyncGenerator<LockStatus<Value>, void> {
    requireText('A prefix', prefix);
    checkOptions('locks', options, ['after', 'pageSize', 'level', 'minRevision', ...callNames]);
    const { keyNames } = this;
    let after = options.after === undefined ? undefined : keyNames.fullPrefix(options.after);
    do {
      const query = readQuery(options, { prefix: keyNames.fullPrefix(prefix), after, limit: options.pageSize });
      const page = await this.read<LockPage<Value>>(`/lock${query}`, options);
      for (const lock of this.whileWanted(page.locks, options)) {
        yield keyNames.relativeHolder(lock);
      }
      after = page.next ?? undefined;
    } while (after !== undefined);
  }

  /**
   * The items of a page, as long as the caller's signal and the client allow. Yield them in a loop: `yield*` takes so many microtasks
   * that an item could arrive after `close()` has resolved.
   *
   * @throws The reason of the signal or the client.
   */
  private *whileWanted<Entry>(entries: readonly Entry[], { signal }: CallOptions): Generator<Entry, void> {
    for (const entry of entries) {
      signal?.throwIfAborted();
      this.requester.lifecycle.requests.throwIfAborted();
      yield entry;
    }
  }

  private pages<Value>(prefix: string, options: FolderOptions): AsyncGenerator<FolderPage<Value>, void> {
    const { runtime } = this.requester.lifecycle;
    return allPages(runtime, (position) => this.page<Value>(prefix, { ...options, ...position }), options.signal);
  }

  private async readPage<Value>(prefix: string, options: FolderOptions): Promise<FolderPage<Value>> {
    const { after, delimiter, pageSize: limit, keysOnly } = options;
    const path = `/key${readQuery(options, { prefix, after, delimiter, limit, keysOnly })}`;
    return delimiter === undefined
      ? { ...(await this.read<Page<Value>>(path, options)), prefixes: [] }
      : this.read<FolderPage<Value>>(path, options);
  }

  private readItem<Value>(key: string, options: ReadOptions, format: JsonFormat): Promise<Item<Value> | undefined> {
    const read = (path: string, query: Query, operation?: Operation): Promise<Item<Value> | undefined> =>
      unlessMissing(
        this.requester.withValues<Item<Value>>(readCall(path + readQuery(options, query), options, operation), format),
      );
    if (!survivesInPath(key)) {
      return read('/key/', { key, meta: true });
    }
    return read(pathOf(key), { meta: true }, getOperation({ key, options, format }, 'item'));
  }

  protected read<Body>(path: string, options: ReadOptions): Promise<Body> {
    return this.requester.withValues<Body>(readCall(path, options));
  }
}

function readCall(path: string, { signal, timeoutMs }: ReadOptions, operation?: Operation): Call {
  return {
    kind: kindAt(path, 'read'),
    method: 'GET',
    path,
    signal,
    timeoutMs,
    operation,
  };
}

async function unlessMissing<Body>(request: Promise<Body>): Promise<Body | undefined> {
  try {
    return await request;
  } catch (error) {
    if (hasCode(error, 'KEY_NOT_FOUND')) {
      return undefined;
    }
    throw error;
  }
}

function readQuery({ level, minRevision, revision }: ReadOptions, others: Query): string {
  return queryOf({ ...others, level, 'min-revision': minRevision, revision });
}
