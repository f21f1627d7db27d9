import type { Holder, Restored } from '../../../src/api/answers.js';
import { callNames, checkOptions, requireText } from './check-options.js';
import { Endpoints } from './endpoints.js';
import { RaftdbError } from './errors.js';
import { FollowingController } from './following-controller.js';
import type { JsonFormat } from './json-format.js';
import { queryOf } from './keys.js';
import type { ElectionOptions, LockOptions } from './locking/acquire.js';
import { elect } from './locking/election.js';
import { runWithLock } from './locking/lock.js';
import type { LockWork } from './locking/lock.js';
import { openLease } from './locking/held-lease.js';
import type { HeldLease } from './locking/held-lease.js';
import { Reader } from './reader.js';
import type { ReadOptions } from './reader.js';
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
import { newIdempotencyKey } from './writer.js';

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
  /** Backing off at a per-client limit does not count towards the default timeout, as batch jobs want it. Default: false. */
  readonly waitWhenLimited?: boolean | undefined;
  /** Called after each attempt, for logs and metrics. */
  readonly onAttempt?: ((report: AttemptReport) => void) | undefined;
  /** Reads and writes values in place of `JSON`, such as numbers of more digits than JavaScript keeps. */
  readonly json?: JsonFormat | undefined;
  /** Default: Node's HTTP client, and `fetch` in a browser. */
  readonly transport?: Transport | undefined;
}

export interface RetryOptions extends CallOptions {
  /** Makes repeated calls take effect once, also from other processes, for the nodes' `--idempotency-retention-ms`. */
  readonly idempotencyKey?: string | undefined;
}

const clientNames = [
  'endpoints',
  'token',
  'tls',
  'timeoutMs',
  'attemptMs',
  'waitWhenLimited',
  'onAttempt',
  'json',
  'transport',
] as const;
const watchNames = ['keys', 'prefixes', 'since', 'initial', 'previous', 'keysOnly', 'progress'] as const;
const electionNames = ['ttl', 'value', 'signal', 'onWait'] as const;

/** How long a restoration may take once a node has begun it, in milliseconds. */
const transferMs = 3_600_000;

export interface Backup {
  readonly revision: number;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** A client of one cluster. It needs no connection to begin with, and can be used for the whole life of a program. */
export class RaftdbClient extends Reader {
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
      waitWhenLimited = false,
      onAttempt,
      json = JSON,
      transport = defaultTransport(tls),
    } = given;
    const endpoints = new Endpoints(given.endpoints, tls);
    const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token.trim()}` };
    super(new Requester({ endpoints, transport, headers, timeoutMs, attemptMs, waitWhenLimited, onAttempt, json }));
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

  /** The metrics of the node that responds, in Prometheus text format. */
  async metrics(options: CallOptions = {}): Promise<string> {
    checkOptions('metrics', options, callNames);
    return (await this.requester.open({ method: 'GET', path: '/metrics', ...options })).text();
  }

  /** Resolves when a node can answer requests. @throws RaftdbError if none can within `timeoutMs`. */
  async ready(options: CallOptions = {}): Promise<void> {
    checkOptions('ready', options, callNames);
    await this.read('/readyz', options);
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
