import type { History, Holder, Item, Page, PastChange, Restored } from '../../../src/api/answers.js';
import { callNames, checkOptions, requireText } from './check-options.js';
import { Endpoints } from './endpoints.js';
import { hasCode, RaftdbError } from './errors.js';
import { FollowingController } from './following-controller.js';
import type { JsonFormat } from './json-format.js';
import { isDots, pathOf, queryOf } from './keys.js';
import { lockPath } from './locking/lock-request.js';
import type { ElectionOptions, LockOptions } from './locking/acquire.js';
import { elect } from './locking/election.js';
import { runWithLock } from './locking/lock.js';
import type { LockWork } from './locking/lock.js';
import { openLease } from './locking/held-lease.js';
import type { HeldLease } from './locking/held-lease.js';
import { Requester } from './requester.js';
import type { AttemptReport, CallOptions, Method } from './requester.js';
import { Running } from './running.js';
import { defaultTransport } from './transport/default-transport.js';
import type { TlsOptions, Transport } from './transport/transport.js';
import { CachedKeys } from './watching/cached-keys.js';
import { requireSelection } from './watching/selection.js';
import { watchFromNow } from './watching/watch-from-now.js';
import { followHolder, watch } from './watching/watch.js';
import type { WatchEvent, WatchOptions } from './watching/watch.js';
import { newIdempotencyKey, Writer } from './writer.js';

export interface ClientOptions {
  /** Addresses of the nodes, such as `http://localhost:8091`. Any of them may be down. */
  readonly endpoints: string | readonly string[];
  /** What the nodes ask for where they require tokens: `ID.SECRET`. */
  readonly token?: string | undefined;
  /** Certificates, where the authority of the nodes is a private one. With any of them, endpoints without a scheme use HTTPS. */
  readonly tls?: TlsOptions | undefined;
  /** How long a call may take by default, with all attempts, in milliseconds. Default: 15,000. */
  readonly timeoutMs?: number | undefined;
  /** After this time without an answer another node is asked, in milliseconds. Default: 6,000. A node without a leader says so earlier. */
  readonly attemptMs?: number | undefined;
  /** Called after each attempt, for logs and metrics. */
  readonly onAttempt?: ((report: AttemptReport) => void) | undefined;
  /** Reads and writes values in place of `JSON`, such as numbers of more digits than JavaScript keeps. */
  readonly json?: JsonFormat | undefined;
  /** Default: Node's HTTP client, and `fetch` in a browser. */
  readonly transport?: Transport | undefined;
}

/** How fresh a read is. */
export interface ReadOptions extends CallOptions {
  /** Default: the state of the leader. `consistent`: linearizable. `stale`: some state of the node that is asked. */
  readonly level?: 'stale' | 'default' | 'consistent' | undefined;
  /** Waits until the node has this revision. */
  readonly minRevision?: number | undefined;
  /** Reads as of this revision. */
  readonly revision?: number | undefined;
}

export interface ListOptions extends ReadOptions {
  /** Begins after this key. */
  readonly after?: string | undefined;
  /** Items of one request. */
  readonly pageSize?: number | undefined;
  /** Leaves the values out. */
  readonly keysOnly?: boolean | undefined;
}

export interface RetryOptions extends CallOptions {
  /** Makes repeated calls take effect once, also from other processes, for the nodes' `--idempotency-retention-ms`. */
  readonly idempotencyKey?: string | undefined;
}

const clientNames = ['endpoints', 'token', 'tls', 'timeoutMs', 'attemptMs', 'onAttempt', 'json', 'transport'] as const;
const readNames = ['level', 'minRevision', 'revision', ...callNames] as const;
const watchNames = ['keys', 'prefixes', 'since', 'initial', 'previous', 'keysOnly', 'progress'] as const;
const electionNames = ['ttl', 'value', 'signal', 'onWait'] as const;

/** How long a restoration may take once a node has begun it, in milliseconds. */
const transferMs = 3_600_000;

export interface Backup {
  readonly revision: number;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** A client of one cluster. It needs no connection to begin with, and can be used for the whole life of a program. */
export class RaftdbClient extends Writer {
  private readonly closing = new AbortController();
  /** Work under locks that this client holds or waits for. */
  private readonly held = new Running();
  private readonly leases = new Set<HeldLease>();

  /** @param options - Or the endpoints alone. */
  constructor(options: ClientOptions | ClientOptions['endpoints']) {
    const isList = typeof options !== 'object' || Array.isArray(options);
    const given = isList ? { endpoints: options as ClientOptions['endpoints'] } : (options as ClientOptions);
    checkOptions('RaftdbClient', given, clientNames);
    const {
      token,
      tls,
      timeoutMs = 15_000,
      attemptMs = 6000,
      onAttempt,
      json = JSON,
      transport = defaultTransport(tls),
    } = given;
    const endpoints = new Endpoints(given.endpoints, tls);
    const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token.trim()}` };
    super(new Requester({ endpoints, transport, headers, timeoutMs, attemptMs, onAttempt, json }));
  }

  /** The value of a key; undefined if there is none. */
  async get<Value = unknown>(key: string, options: ReadOptions = {}): Promise<Value | undefined> {
    checkOptions('get', options, readNames);
    if (isDots(key)) {
      return (await this.getItem<Value>(key, options))?.value;
    }
    const found = await this.readIfThere<Record<string, Value>>(pathOf(key) + readQuery(options, {}), options);
    return found === undefined ? undefined : Object.values(found)[0];
  }

  /** A key with its value and revisions; undefined if there is none. */
  async getItem<Value = unknown>(key: string, options: ReadOptions = {}): Promise<Item<Value> | undefined> {
    checkOptions('getItem', options, readNames);
    if (isDots(key)) {
      // Of all keys with this beginning it is the first.
      const { value: first } = await this.list<Value>(key, { ...options, pageSize: 1 }).next();
      return first?.key === key ? first : undefined;
    }
    return this.readIfThere<Item<Value>>(`${pathOf(key)}${readQuery(options, { meta: true })}`, options);
  }

  /** All keys that begin with a prefix, in byte order and of one revision, whatever is written meanwhile. */
  async *list<Value = unknown>(prefix = '', options: ListOptions = {}): AsyncGenerator<Item<Value>, void> {
    requireText('A prefix', prefix);
    checkOptions('list', options, [...readNames, 'after', 'pageSize', 'keysOnly']);
    const { pageSize: limit, keysOnly } = options;
    let { after, revision } = options;
    for (;;) {
      const query = readQuery({ ...options, revision }, { prefix, after, limit, keysOnly });
      const page = await this.read<Page<Value>>(`/key${query}`, options);
      yield* page.items;
      if (page.next === null) {
        return;
      }
      after = page.next;
      revision = page.revision;
    }
  }

  /** How many keys begin with a prefix. */
  async count(prefix = '', options: ReadOptions = {}): Promise<number> {
    requireText('A prefix', prefix);
    checkOptions('count', options, readNames);
    const query = readQuery(options, { prefix, countOnly: true });
    return (await this.read<{ count: number }>(`/key${query}`, options)).count;
  }

  /** The latest changes of a key, newest first. */
  async *history<Value = unknown>(key: string, options: CallOptions = {}): AsyncGenerator<PastChange<Value>, void> {
    checkOptions('history', options, callNames);
    let before: number | undefined;
    for (;;) {
      const query = queryOf({ history: true, before });
      const page = await this.read<History<Value>>(pathOf(key) + query, options);
      yield* page.changes;
      if (page.next === null) {
        return;
      }
      before = page.next;
    }
  }

  /**
   * Every change of keys, in order, none twice and none left out, also over lost connections. It goes on until the caller leaves the
   * loop or closes the client. It starts at this call, and includes the keys that this client writes before the loop.
   */
  watch<Value = unknown>(options: WatchOptions = {}): AsyncGenerator<WatchEvent<Value>, void> {
    checkOptions('watch', options, [...watchNames, 'signal']);
    requireSelection(options);
    const open = (given: WatchOptions): AsyncGenerator<WatchEvent<Value>, void> =>
      this.untilClosed(given, (signal) => watch<Value>(this.requester, { ...given, signal }));
    return options.since === undefined && options.initial !== true
      ? watchFromNow(this.requester, options, open)
      : open(options);
  }

  /**
   * A live copy of all keys that begin with a prefix, which is read without a request. Resolves when it is complete.
   *
   * @param options - `signal` also ends the copy later.
   */
  async cached<Value = unknown>(prefix: string, options: CallOptions = {}): Promise<CachedKeys<Value>> {
    requireText('A prefix', prefix);
    checkOptions('cached', options, callNames);
    const { signal, timeoutMs = this.requester.timeoutMs } = options;
    const endMs = performance.now() + timeoutMs;
    // Says at once what is wrong, where a watch would go on trying.
    await this.ready(options);
    return CachedKeys.open<Value>(
      (ending) => this.watch<Value>({ prefixes: [prefix], initial: true, progress: true, signal: ending }),
      { signal, timeoutMs: endMs - performance.now() },
    );
  }

  /** A lease that renews itself. Keys that are written with its id go when this program dies or closes the client. */
  async lease(ttl: string, options: CallOptions = {}): Promise<HeldLease> {
    checkOptions('lease', options, callNames);
    const lease = await this.within(options, (signal) => openLease(this.requester, ttl, { ...options, signal }));
    this.leases.add(lease);
    lease.ended.addEventListener('abort', () => this.leases.delete(lease));
    return lease;
  }

  /**
   * Runs `work` while this client holds the lock. Waits for the lock as long as `waitMs` says, and gives it back afterwards.
   *
   * @throws RaftdbError `LOCKED` if somebody else holds it until the end of `waitMs`, `LOCK_LOST` if the lock was lost before the work was
   *   done.
   */
  lock<Result>(name: string, work: LockWork<Result>): Promise<Result>;
  lock<Result>(name: string, options: LockOptions, work: LockWork<Result>): Promise<Result>;
  async lock<Result>(name: string, ...rest: LockArguments<LockOptions, Result>): Promise<Result> {
    const { options, work } = readArguments(rest);
    checkOptions('lock', options, [...electionNames, 'waitMs']);
    return this.held.add(
      this.within(options, (signal) => runWithLock(this.requester, name, { ...options, signal }, work)),
    );
  }

  /**
   * Runs `work` whenever this client leads, until `signal` aborts or the client is closed. The work should last as long as it leads: until
   * `held.signal` aborts. Rejects if no node answers at first, and with what `work` throws while it leads, except for an outage or
   * a full store.
   */
  elect(name: string, work: LockWork<unknown>): Promise<void>;
  elect(name: string, options: ElectionOptions, work: LockWork<unknown>): Promise<void>;
  async elect(name: string, ...rest: LockArguments<ElectionOptions, unknown>): Promise<void> {
    const { options, work } = readArguments(rest);
    checkOptions('elect', options, electionNames);
    return this.held.add(this.within(options, (signal) => elect(this.requester, name, { ...options, signal }, work)));
  }

  /**
   * Sends a request that has no method of its own here, such as `GET /cluster`.
   *
   * @param body - In JSON.
   */
  async request<Body = unknown>(
    method: Method,
    path: string,
    { body, ...options }: RetryOptions & { readonly body?: unknown } = {},
  ): Promise<Body> {
    checkOptions('request', options, [...callNames, 'idempotencyKey']);
    const text = body === undefined ? undefined : this.requester.format.stringify(body);
    return this.requester.json<Body>({ method, path, body: text, ...options, usesNodeRetention: true });
  }

  /**
   * All keys of one revision, in the form that {@link restore} takes. `timeoutMs` is for the first byte. The level `stale` gives what one
   * node has, also without a leader.
   */
  async backup({ level, ...options }: CallOptions & Pick<ReadOptions, 'level'> = {}): Promise<Backup> {
    checkOptions('backup', { level, ...options }, ['level', ...callNames]);
    const answer = await this.requester.open({ method: 'GET', path: `/backup${queryOf({ level })}`, ...options });
    return { revision: Number(answer.header('raftdb-revision')), bytes: answer.bytes() };
  }

  /** Replaces all keys by those of a backup. @param open - Gives its bytes, from the beginning each time. */
  async restore(open: () => AsyncIterable<Uint8Array>, options: RetryOptions = {}): Promise<Restored> {
    checkOptions('restore', options, [...callNames, 'idempotencyKey']);
    const call = { method: 'POST', path: '/restore', body: open, ...options } as const;
    const { idempotencyKey = newIdempotencyKey() } = options;
    const usesNodeRetention = options.idempotencyKey !== undefined;
    return this.requester.json<Restored>({ ...call, patienceMs: transferMs, idempotencyKey, usesNodeRetention });
  }

  /** Resolves when a node can answer requests. @throws RaftdbError if none can within `timeoutMs`. */
  async ready(options: CallOptions = {}): Promise<void> {
    checkOptions('ready', options, callNames);
    await this.read('/readyz', options);
  }

  /** Who holds a lock, or leads; null: nobody. */
  async holder<Value = unknown>(name: string, options: CallOptions = {}): Promise<Holder<Value> | null> {
    checkOptions('holder', options, callNames);
    try {
      return await this.read<Holder<Value>>(lockPath(name), options);
    } catch (error) {
      if (hasCode(error, 'NOT_LOCKED')) {
        return null;
      }
      throw error;
    }
  }

  /** Who holds a lock, or leads: the present holder first, then each change. */
  followHolder<Value = unknown>(
    name: string,
    options: Pick<CallOptions, 'signal'> = {},
  ): AsyncGenerator<Holder<Value> | null, void> {
    checkOptions('followHolder', options, ['signal']);
    return this.untilClosed(options, (signal) => followHolder<Value>(this.requester, name, signal));
  }

  /**
   * Ends watches and cached copies, gives locks and leases back as soon as their work has ended, and closes all connections. Calls that
   * are still under way then, and later ones, reject with `SHUTTING_DOWN`.
   */
  async close(): Promise<void> {
    const reason = new RaftdbError('The client was closed.', { code: 'SHUTTING_DOWN', status: null });
    this.closing.abort(reason);
    await Promise.allSettled([this.held.ended(), ...[...this.leases].map((lease) => lease.revoke())]);
    await this.requester.close(reason);
  }

  /** Ends the events with the signal of the caller, and without an error when the client is closed. */
  private async *untilClosed<Event>(
    { signal }: CallOptions,
    open: (signal: AbortSignal) => AsyncGenerator<Event, void>,
  ): AsyncGenerator<Event, void> {
    const ending = new FollowingController(signal, this.closing.signal);
    try {
      yield* open(ending.signal);
    } catch (error) {
      if (!this.closing.signal.aborted) {
        throw error;
      }
    } finally {
      ending.unfollow();
    }
  }

  /** Gives `work` a signal that also aborts when the client is closed. */
  private async within<Result>(
    { signal }: CallOptions,
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const ending = new FollowingController(signal, this.closing.signal);
    try {
      return await work(ending.signal);
    } finally {
      ending.unfollow();
    }
  }

  private async readIfThere<Body>(path: string, options: CallOptions): Promise<Body | undefined> {
    try {
      return await this.read<Body>(path, options);
    } catch (error) {
      if (hasCode(error, 'KEY_NOT_FOUND')) {
        return undefined;
      }
      throw error;
    }
  }

  private read<Body>(path: string, { signal, timeoutMs }: CallOptions): Promise<Body> {
    return this.requester.json<Body>({ method: 'GET', path, signal, timeoutMs });
  }
}

type LockArguments<Options, Result> = [work: LockWork<Result>] | [options: Options, work: LockWork<Result>];

/** The options can be left out. @throws TypeError if there is no work. */
function readArguments<Options extends object, Result>(
  given: LockArguments<Options, Result>,
): { readonly options: Options | Record<string, never>; readonly work: LockWork<Result> } {
  const [options, work] = given.length === 1 ? [{}, given[0]] : given;
  if (typeof work !== 'function') {
    throw new TypeError('The last argument must be the function to run under the lock.');
  }
  return { options, work };
}

function readQuery({ level, minRevision, revision }: ReadOptions, others: Parameters<typeof queryOf>[0]): string {
  return queryOf({ ...others, level, 'min-revision': minRevision, revision });
}
