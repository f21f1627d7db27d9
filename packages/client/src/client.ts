import { allowHeader } from '../../../src/shared/protocol/backups.js';
import type { Erased, Holder, Restored } from '../../../src/shared/protocol/answers.js';
import type {
  AttachedSchema,
  JsonSchema,
  SchemaDeletion,
  SchemaReport,
  SchemaScope,
} from '../../../src/shared/protocol/schemas.js';
import { callNames, callOptionsOf, checkOptions, requireText } from './check-options.js';
import { schedule } from './jobs/schedule.js';
import type { JobWork, ScheduleOptions } from './jobs/schedule-options.js';
import type { JsonFormat } from './json-format.js';
import { pathOf, queryOf, survivesInPath } from './keys.js';
import { BackgroundLoop } from './lifetime/background-loop.js';
import type { BackgroundStatus } from './lifetime/background-loop.js';
import { Lifecycle } from './lifetime/lifecycle.js';
import type { LockOptions } from './locking/acquire.js';
import { elect } from './locking/election.js';
import type { Election, ElectionOptions } from './locking/election.js';
import { openLease } from './locking/held-lease.js';
import type { HeldLease } from './locking/held-lease.js';
import { runWithLock } from './locking/lock.js';
import type { LockWork } from './locking/lock.js';
import { runWithPermit } from './locking/semaphore.js';
import type { SemaphoreOptions } from './locking/semaphore.js';
import { Namespace } from './namespace.js';
import { Reader } from './reader.js';
import type { ClientParts, ReadOptions } from './reader.js';
import { Discovery, folderOf } from './registry/discovery.js';
import type { DiscoverOptions } from './registry/discovery.js';
import { Registration } from './registry/registration.js';
import type { RegisterOptions } from './registry/registration.js';
import type { SenderOptions } from './requests/attempts/sender.js';
import type { TokenProvider } from './requests/attempts/token-source.js';
import type { AttemptReport, CallOptions, Method } from './requests/call.js';
import { Endpoints } from './requests/endpoints.js';
import { rawCall } from './requests/raw-call.js';
import type { RetryOptions } from './requests/raw-call.js';
import { Requester } from './requests/requester.js';
import type { RequesterOptions } from './requests/requester.js';
import { systemRuntime } from './runtime.js';
import type { Runtime } from './runtime.js';
import type { PublishableSchema } from './schemas/conversion.js';
import { SchemaPublisher } from './schemas/schema-publisher.js';
import type { PublishDocumentOptions } from './schemas/schema-publisher.js';
import { SchemaRequests } from './schemas/schema-requests.js';
import type { SchemaCondition, SchemaOptions } from './schemas/schema-requests.js';
import { defaultTransport, tokenFileReader } from './transport/default-transport.js';
import { withAbortSignals } from './transport/transport.js';
import type { TlsOptions, Transport } from './transport/transport.js';
import { UpdateTime } from './updating/update-time.js';
import { UpdateQueues } from './updating/updates.js';
import type { Updated, UpdateOptions, Updater } from './updating/updates.js';
import { bigintJson } from './values/bigint-json.js';
import { jsonOf } from './values/checked-json.js';
import { warnOfSecondArgument } from './warnings.js';
import { CachedKeys } from './watching/cached-keys.js';
import type { CacheOptions } from './watching/cached-keys.js';
import { openHolderWatch, openWatch } from './watching/open-watch.js';
import { requireSelection } from './watching/selection.js';
import type { WatchEvent, WatchOptions } from './watching/watch.js';
import type { PrefixOptions } from './writer.js';

export interface ClientOptions {
  /**
   * The addresses of the nodes, such as `http://localhost:8091`, as an array or separated by commas. Any of them may be
   * down. One DNS name for all nodes works too, and so does a load balancer that picks a node for each connection.
   *
   * An address without a scheme defaults to port 8091. It uses HTTPS if a `tls` option is set, if another address begins
   * with `https://`, or if there is a token and the address is not loopback. An address may include the path prefix of a
   * proxy. The client contacts only these addresses and follows no redirects.
   */
  readonly endpoints: string | readonly string[];
  /**
   * A token (`ID.SECRET`) or a JWT, or a function that returns one. The function is called again when its token is five
   * seconds old or a node responds with 401. To replace a token safely, see `docs/reference/retries.md`.
   */
  readonly token?: string | TokenProvider | undefined;
  /**
   * The path of a file that contains a token, or of the root token file, instead of `token`. The client reads it again
   * when its token is five seconds old or a node responds with 401, so you can replace it while the program runs.
   *
   * If a token from a file or a function expires before its replacement is available, work that is already running
   * waits for the new token:
   *
   * - Watches and elections keep retrying. Their status is `retrying`, and `onError` gets each refusal.
   * - Calls that wait for a lock wait for 30 seconds.
   * - A held lock or lease waits until its TTL runs out. If the work under a lock ends while there is no valid token,
   *   the client cannot release the lock, which expires instead.
   */
  readonly tokenFile?: string | undefined;
  /** A prefix for all keys and lock names, as with the method `namespace`. */
  readonly namespace?: string | undefined;
  /** Accepts any `namespace`, as the option `literal` of that method does. */
  readonly literalNamespace?: boolean | undefined;
  /** The certificates for a private CA or for mutual TLS. See {@link TlsOptions}. */
  readonly tls?: TlsOptions | undefined;
  /** The default time limit of a call, with all retries and the wait for a connection. Default: 15,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * How long a node may be silent before the client tries another one. Default: 6,000.
   *
   * By default, the client also probes a node whose response is overdue, which is after 500 ms or three times the usual
   * response time, whichever is longer. If the node seems to have failed, the client sends the request again and takes
   * the first result. Behind one address, a body above 4 KiB first gets the time that its upload may need, up to five
   * seconds. The client waits for the whole `attemptMs` only in these cases:
   *
   * - You have set `attemptMs`, which turns the probes off.
   * - A proxy refuses the probes.
   * - You use a custom `transport` with host names, and two probes in a row were silent or one took four seconds.
   * - The load balancer cannot reach a node that the other nodes can.
   * - The response has already begun.
   * - The call is a restore, or a `request()` that changes the members, waits, or writes without an idempotency key.
   */
  readonly attemptMs?: number | undefined;
  /**
   * Stops the client's `timeoutMs` from running while a call waits after a rate limit (429), which suits batch jobs. It
   * does not apply to a call with a `timeoutMs` of its own. Default: false.
   */
  readonly waitWhenLimited?: boolean | undefined;
  /**
   * Whether concurrent calls of `get`, `getItem`, `put`, `increment` and `delete` share requests. A single call is sent
   * at once, and each call keeps its own result, error, signal and timeout. Default: true.
   *
   * Values above 4 KiB are batched only when they are queued for the same key. Reads that name a revision are never
   * batched, and neither are the reads of a client with your own `json` parser.
   */
  readonly batching?: boolean | undefined;
  /**
   * Whether this client's writes to one key take effect in the order of the calls. That includes `putMany`,
   * `deletePrefix` and `txn`. With `false`, they are sent in parallel. Default: true.
   *
   * To keep the order, a key has one request in progress at a time. The calls of `put`, `increment` and `delete` that
   * wait for it share the next request, up to 256 calls or 256 KiB, if they have the same timeout. These batches adapt
   * to a slow link, but can time out if the link suddenly drops below about 400 kbit/s. Other writes, such as `txn`,
   * `putMany` and `putRaw`, take one round trip each. Unless you set `timeoutMs`, a write does not time out while the
   * writes ahead of it keep succeeding.
   */
  readonly ordering?: boolean | undefined;
  /**
   * With `false`, this client runs no scheduled job, whether it comes from `schedule()` or from `@Job`. That suits a
   * script which starts the application's module. Default: true.
   */
  readonly jobs?: boolean | undefined;
  /**
   * Called with an {@link AttemptReport} after each attempt, for logs and metrics. A silent attempt that the client has
   * repeated is reported as `UNREACHABLE`, and a second time if its result arrives first after all.
   */
  readonly onAttempt?: ((report: AttemptReport) => void) | undefined;
  /**
   * A {@link JsonFormat} for values. The default is like `JSON`, but rounds no integer: one that JavaScript would print
   * with other digits, such as a 64-bit ID, is read as a `bigint`, and a `bigint` is stored as a number. Pass `JSON` to
   * get rounded numbers instead. With {@link exactJson}, values are not parsed.
   */
  readonly json?: JsonFormat | undefined;
  /**
   * A custom HTTP transport. It does its own DNS lookups, so it must also bridge an outage of DNS and choose among the
   * addresses of a name. Default: Node's HTTP client, or `fetch` in a browser.
   */
  readonly transport?: Transport | undefined;
  /** Clocks, timers and randomness, for the test server and the simulator. @internal */
  readonly runtime?: Runtime | undefined;
  /** False turns the probes off, for the test server. @internal */
  readonly failsOverEarly?: boolean | undefined;
  /** Watches and elections wait for a new token only as long as `lock()`, so that raftctl exits. @internal */
  readonly limitsTokenWait?: boolean | undefined;
}

const clientNames = [
  'endpoints',
  'token',
  'tokenFile',
  'namespace',
  'literalNamespace',
  'tls',
  'timeoutMs',
  'attemptMs',
  'waitWhenLimited',
  'batching',
  'ordering',
  'jobs',
  'onAttempt',
  'json',
  'transport',
] as const;
const watchNames = ['keys', 'prefixes', 'since', 'initial', 'previous', 'keysOnly', 'progress'] as const;
const holderNames = ['ttl', 'value', 'signal', 'onWait'] as const;

export interface Backup {
  readonly revision: number;
  readonly bytes: AsyncIterable<Uint8Array>;
}

export interface BackupOptions extends CallOptions, Pick<ReadOptions, 'level'> {
  /**
   * Includes the tokens, for `raftctl restore --tokens`. Their digests give read access to the cluster, so encrypt the
   * backup.
   */
  readonly tokens?: boolean | undefined;
  /** Backs up an encrypted store, which otherwise fails with `CONFLICT`, because the bytes are not encrypted. `tokens` implies it. */
  readonly allowPlain?: boolean | undefined;
}

export interface RestoreOptions extends RetryOptions {
  /** How far the revision rises at least, above that of the store and of the backup. Default: 1,000,000,000. */
  readonly bumpRevision?: number | undefined;
  /** Restores the backup of a cluster that required tokens into one that does not, which otherwise fails with `CONFLICT`. */
  readonly allowOpen?: boolean | undefined;
}

/**
 * A client of one cluster. It connects on demand, and can be used for the whole life of a program.
 *
 * The client sends at most 96 reads and writes at a time, and further calls wait in a queue. That wait counts towards
 * `timeoutMs`. A call whose time ends in the queue fails with `UNREACHABLE` and changes nothing. While all nodes are
 * unavailable, the calls take turns to retry, about twice a second. As soon as one succeeds, all continue.
 *
 * If a call times out in the queue although the nodes respond, the program makes more calls than the cluster serves.
 * Until the queue is empty again, it then keeps only as many calls as can be served in half of their timeout. Each new
 * call pushes out the oldest, which fails with `OVERLOADED` and changes nothing.
 *
 * Batches, locks and renewals have connections of their own, so a burst of writes cannot make you lose a lock. Each
 * watch takes one more, and so does the repetition of a silent request. With hundreds of locks in use, a client can
 * open several hundred connections. With TLS, each new one costs a handshake. If many connections break while the
 * process is short of CPU, the handshakes can make further attempts time out.
 */
export class RaftdbClient extends Reader {
  private readonly updateQueues = new UpdateQueues();

  /** @param options - The options, or only the endpoints. */
  constructor(options: ClientOptions | ClientOptions['endpoints']) {
    warnOfSecondArgument('new RaftdbClient', arguments.length);
    const isList = typeof options !== 'object' || Array.isArray(options);
    const given = isList ? { endpoints: options as ClientOptions['endpoints'] } : (options as ClientOptions);
    checkOptions('RaftdbClient', given, clientNames);
    const {
      namespace,
      literalNamespace,
      timeoutMs = 15_000,
      attemptMs = 6000,
      waitWhenLimited = false,
      batching = true,
      onAttempt,
      json = bigintJson,
      runtime = systemRuntime,
    } = given;
    const keyNames =
      namespace === undefined ? Namespace.root : Namespace.root.child(namespace, literalNamespace, 'literalNamespace');
    const endpoints = new Endpoints(given, runtime);
    const credentials = credentialsOf(given);
    const lifecycle = new Lifecycle(runtime, credentials.tokenProvider !== undefined, given.limitsTokenWait);
    if (given.jobs === false) {
      lifecycle.jobs.end();
    }
    super(
      new Requester(lifecycle, {
        endpoints,
        ...transportOf(given, endpoints),
        ...credentials,
        timeoutMs,
        attemptMs,
        failsOverEarly: given.failsOverEarly ?? given.attemptMs === undefined,
        waitWhenLimited,
        batching,
        ordering: given.ordering !== false,
        hasOwnTimeout: given.timeoutMs !== undefined,
        onAttempt,
        json,
      }),
      null,
      keyNames,
    );
  }

  /**
   * Returns a client that adds `prefix` to every key and lock name, also in watches and transactions, and removes it
   * from the results. Both clients share their connections, and `close()` closes both.
   *
   * Errors contain the full names of keys, and `request()` does not add the prefix. `backup()`, `restore()` and
   * `deletePrefix('')` are refused in a namespace. A subclass with `#private` fields needs the option `namespace`
   * instead of this method.
   *
   * @throws TypeError if the prefix is empty or ends in a letter or digit, unless you pass `literal: true`.
   */
  namespace(prefix: string, options: PrefixOptions = {}): this {
    requireText('A prefix', prefix);
    checkOptions('namespace', options, ['literal']);
    return Object.create(this, {
      keyNames: { value: this.keyNames.child(prefix, options.literal, 'literal') },
    }) as this;
  }

  /**
   * Changes a value without losing a concurrent write. It reads the key, and writes the result of `updater` if the key
   * is still unchanged. Otherwise it backs off and starts again, so `updater` should have no side effects.
   *
   * - One client's updates of a key run one at a time, so `updater` must not update the same key. Among the client's
   *   other writes to the key, an update takes its place when `updater` returns, not when you call `update`.
   * - The key keeps its expiry or lease, unless the option `ttl` or `lease` replaces it at each update.
   * - A key that has expired is missing, and the next update creates a permanent one. For a counter with a time window,
   *   pass `{ ttl: '1m', keepTtl: true }`.
   * - Updates slow down when many clients change one key. With ten that do so constantly, one call in a hundred takes
   *   one to three seconds.
   *
   * @throws RaftdbError `CONDITION_FAILED` if other clients keep changing the key until `timeoutMs` ends.
   */
  async update<Value = unknown>(
    key: string,
    updater: Updater<Value>,
    options: UpdateOptions = {},
  ): Promise<Updated<Value>> {
    requireText('A key', key);
    checkOptions('update', options, ['ttl', 'lease', 'keepTtl', ...callNames]);
    if (typeof updater !== 'function') {
      throw new TypeError('update takes a function from the present value to the next one. To write a value, use put.');
    }
    const { requester } = this;
    const { ttl, lease, keepTtl, signal, timeoutMs = requester.timeoutMs } = options;
    const isPatient = requester.waitWhenLimited && options.timeoutMs === undefined;
    const name = this.keyNames.full(key);
    return requester.lifecycle.requests.child(signal).run((scope) => {
      const time = new UpdateTime(scope, timeoutMs, isPatient);
      return this.updateQueues.run(name, { store: this, key, updater, ttl, lease, keepTtl, signal, time });
    });
  }

  /**
   * Removes all earlier values of a key for good, and keeps the current one. It needs admin permission.
   *
   * The history of the key then begins at its last change. A read that covers the key at an earlier revision fails with
   * `REVISION_GONE`, and such a watch gets `gone`. Other keys keep their history, once the cluster has feature level 10.
   * An erase of an unknown key succeeds too, with `known: false`.
   *
   * It resolves once the values cannot be read. The members clean their storage afterwards, which `raftctl erase` waits
   * for. See `docs/guides/secrets.md#respond-to-a-leak`.
   */
  async erase(key: string, options: CallOptions = {}): Promise<Erased> {
    checkOptions('erase', options, callNames);
    const full = this.keyNames.full(key);
    const path = survivesInPath(full) ? pathOf(full, 'erase') : `/erase/${queryOf({ key: full })}`;
    return this.write<Erased>(options, { method: 'POST', path, targets: { keys: [full] } }, JSON);
  }

  /**
   * Yields every change once and in order, across reconnects, until you leave the loop, `signal` aborts or the client
   * is closed.
   *
   * Without `initial` or `since`, the watch starts at this call, even before you iterate over it. So that it sees the
   * writes that this client makes next, those writes wait until the watch has connected, for up to half of their
   * timeout. Other clients' writes do not wait: to start at an exact point, pass a revision as `since`.
   *
   * One request can name 1,000 keys and prefixes, and their names and the token together can have about 15 kB. If you
   * pass more, the client watches their common prefixes and filters the changes. The token then needs read permission
   * for those prefixes.
   *
   * The loop throws if the store refuses the watch. It also throws if the client has never reached a node, and another
   * server at that address responds with a status such as 404.
   *
   * @throws TypeError if `keys` or `prefixes` is passed but nothing is named, as with an empty array.
   */
  watch<Value = unknown>(options: WatchOptions = {}): AsyncGenerator<WatchEvent<Value>, void> {
    checkOptions('watch', options, [...watchNames, 'signal', 'onError']);
    requireSelection(options);
    return openWatch<Value>(this.parts, options);
  }

  /**
   * Returns a cache of all keys that begin with a prefix, once it is loaded. A watch keeps it up to date, so it lags
   * slightly behind the store, even after this client's own writes. It keeps its values during an outage. If the client
   * has a `tokenFile` or a token function, the cache retries indefinitely, whatever the reason for a refusal.
   *
   * @param options - Aborting `signal` later closes the cache.
   */
  async cached<Value = unknown>(prefix: string, options: CacheOptions = {}): Promise<CachedKeys<Value>> {
    requireText('A prefix', prefix);
    checkOptions('cached', options, [...callNames, 'onError']);
    const { runtime } = this.requester.lifecycle;
    const endMs = runtime.nowMs() + (options.timeoutMs ?? this.requester.timeoutMs);
    // Says at once what is wrong, where a watch would go on trying.
    await this.ready(callOptionsOf(options));
    return CachedKeys.open<Value>(this.parts, prefix, { ...options, timeoutMs: endMs - runtime.nowMs() });
  }

  /**
   * Creates a lease, and renews it until you call `revoke()` or close the client. Keys written with
   * `{ lease: lease.id }` are deleted when the lease ends, and the client does not write them again. A lease survives
   * renewals that take up to 60% of its TTL.
   */
  async lease(ttl: string, options: CallOptions = {}): Promise<HeldLease> {
    checkOptions('lease', options, callNames);
    const { signal, timeoutMs } = options;
    return this.requester.lifecycle.run(signal, (scope) => openLease(this.requester, scope, { ttl, timeoutMs }));
  }

  /**
   * Lists this program as an instance of a service, in the key `SERVICE/ID`, which is attached to a lease. It resolves
   * once the instance is listed, and rejects if the first attempt fails.
   *
   * After that, the client registers again whenever the lease was lost, and within a third of the `ttl` if somebody
   * deletes the key. If it cannot, `status` and `onError` report why. If the store refuses, for example for lack of
   * permission, the client retries every 10 seconds, and emits a process warning unless you pass `onError`.
   *
   * To edit the key from another program, write it with `keepTtl`. A plain `put` detaches the key from its lease, so
   * the key is permanent until the instance attaches it again, within a third of the `ttl`. Such an edit is lost if the
   * key is deleted, because the instance then registers again with its own value.
   *
   * @param service - A folder, such as `services/web`.
   * @param options - Aborting `signal` later deregisters the instance.
   */
  async register(service: string, value: unknown, options: RegisterOptions = {}): Promise<Registration> {
    requireText('A service', service);
    checkOptions('register', options, ['id', 'ttl', 'onError', ...callNames]);
    const { lifecycle } = this.requester;
    const { id = lifecycle.runtime.uniqueId(), ttl = '10s' } = options;
    return Registration.open(lifecycle, { ...options, store: this, prefix: folderOf(service), id, ttl, value });
  }

  /**
   * Returns a live list of the instances that have called {@link register}, once it is loaded. After that, it retries
   * indefinitely, even if the store refuses its token.
   */
  async discover<Value = unknown>(service: string, options: DiscoverOptions = {}): Promise<Discovery<Value>> {
    requireText('A service', service);
    checkOptions('discover', options, [...callNames, 'onError', 'whenUnreachable']);
    const { whenUnreachable, ...cacheOptions } = options;
    const timeoutMs = options.timeoutMs ?? this.requester.timeoutMs;
    const prefix = folderOf(service);
    const turn = Math.floor(this.requester.lifecycle.runtime.random() * 2 ** 20);
    const copy =
      whenUnreachable === 'empty'
        ? CachedKeys.open<Value>(this.parts, prefix, { ...cacheOptions, timeoutMs, mayStartEmpty: true })
        : this.cached<Value>(prefix, cacheOptions);
    return new Discovery(await copy, prefix, turn);
  }

  /**
   * Acquires the lock, renews it while `work` runs, and releases it. `work` gets a {@link HeldLock}.
   *
   * A call that is already waiting for the lock also waits through an outage. A call that starts during an outage fails
   * after the client's `timeoutMs`, or after about 20 seconds if the nodes respond but have no leader.
   *
   * The client cannot renew the lock while the event loop is blocked. The lock is also lost if the machine is
   * suspended, or its clock is set forward, beyond the expiry. An administrator or a restore can take it away too, and
   * the next holder then starts at once (`docs/reference/locks.md#when-a-lock-is-lost`).
   *
   * @throws RaftdbError `LOCKED` if another client holds the lock until `waitMs` ends, or `LOCK_LOST` if the lock is
   *   lost before the work ends.
   */
  lock<Result>(name: string, work: LockWork<Result>): Promise<Result>;
  lock<Result>(name: string, options: LockOptions, work: LockWork<Result>): Promise<Result>;
  async lock<Result>(name: string, ...rest: LockArguments<LockOptions, Result>): Promise<Result> {
    const { options, work } = readArguments(rest);
    checkOptions('lock', options, [...holderNames, 'waitMs']);
    const { keyNames } = this;
    return this.requester.lifecycle.run(options.signal, (scope) => {
      const loop = new BackgroundLoop(scope, {
        kind: 'lock',
        name,
        hasChangingToken: this.requester.lifecycle.hasChangingToken,
      });
      const { ttl, value, waitMs, onWait } = options;
      const candidate = { name: keyNames.full(name), keyNames, scope, loop, ttl, value, waitMs, onWait };
      return runWithLock(this.requester, candidate, work);
    });
  }

  /**
   * Takes part in a leader election, until `signal` aborts or the client is closed. It waits for the lock and runs
   * `work`. When the work ends or the lock is lost, it waits for the lock again, so the work should last until
   * `held.signal` aborts. It also waits while the store is full.
   *
   * The returned promise has a `status` property. It rejects only in these cases:
   *
   * - No node responds to the first request.
   * - The store refuses the request, for example for lack of permission.
   * - The work throws while this client still leads. A `RaftdbError` for an outage, a full store or a lost lock only
   *   starts a new campaign.
   */
  elect(name: string, work: LockWork<unknown>): Election;
  elect(name: string, options: ElectionOptions, work: LockWork<unknown>): Election;
  elect(name: string, ...rest: LockArguments<ElectionOptions, unknown>): Election {
    const { requester, keyNames } = this;
    const { lifecycle } = requester;
    let loop: BackgroundLoop | undefined;
    const campaign = async (): Promise<void> => {
      const { options, work } = readArguments(rest);
      checkOptions('elect', options, [...holderNames, 'onError']);
      await lifecycle.run(options.signal, (scope) => {
        loop = options.loop ?? lifecycle.startLoop(scope, { kind: 'election', name, onError: options.onError });
        return elect(requester, { ...options, name: keyNames.full(name), keyNames, scope, loop }, work);
      });
    };
    return Object.defineProperty(campaign(), 'status', { get: () => loop?.status });
  }

  /**
   * Runs `work` at the times of a cron expression, on one of the replicas that schedule this job. A run that was
   * interrupted or missed is caught up, and a failed one is retried. A run can complete twice, so use its `dueAt` as
   * the idempotency key. See `docs/reference/jobs.md`.
   *
   * The returned promise has the `status` of an election. It resolves when `signal` aborts, the client is closed, or the
   * Nest application that provides the client begins to shut down. It never rejects: the job outlasts all errors of the
   * store, including an outage at startup and refusals such as that of its token, name or `value`.
   *
   * @param name - The job's lock, and the folder of its keys. `raftctl jobs` looks under `jobs/` by default.
   * @throws TypeError at once if an option is invalid, such as the cron expression or the time zone.
   */
  schedule(name: string, options: ScheduleOptions, work: JobWork): Election {
    return schedule(this.parts, name, options, work);
  }

  /**
   * Runs `work` with one of `limit` permits, which are granted in order of arrival at the store. Each caller holds a
   * lock of its own under `NAME/tickets/`, also while it waits, and starts once fewer than `limit` older tickets exist.
   * A permit costs two writes.
   *
   * - `held` is that ticket, and the store refuses its writes once it is lost. Its fence excludes no other holder.
   * - A crashed holder or waiter keeps its place until its `ttl` ends.
   * - A client takes eight tickets at a time. In an outage, further calls can therefore take twice the call timeout to
   *   fail.
   * - Nested calls of one semaphore can deadlock. `lock()` with the same name is unrelated, and excludes nobody.
   * - Each waiter renews a lease, which counts towards the quota, and `raftctl locks` lists it. Keep to some hundred
   *   waiters, and use the default `ttl` for that many.
   * - A client's waiters share one watch, or read the tickets each second if the watch is refused. If those reads keep
   *   failing while the store is up, the waiters reject with the reason.
   *
   * @throws RaftdbError `LOCKED` if no permit is free when `waitMs` ends, or `LOCK_LOST` if the permit is lost before
   *   the work ends.
   */
  semaphore<Result>(name: string, options: SemaphoreOptions, work: LockWork<Result>): Promise<Result> {
    return runWithPermit(this.parts, name, options, work);
  }

  /**
   * Makes the store refuse values that break a JSON Schema. Existing values stay, and the report names those that break
   * it.
   *
   * @param scope - Either `{ key }` or `{ prefix }`.
   */
  async putSchema(scope: SchemaScope, schema: JsonSchema, options: SchemaOptions = {}): Promise<SchemaReport> {
    checkOptions('putSchema', options, ['nested', 'dryRun', 'after', 'ifDigest', ...callNames]);
    return new SchemaRequests(this.requester, this.keyNames).put(scope, schema, options);
  }

  /**
   * Like {@link putSchema}, for a Zod schema (4.2 or later) such as the one that `LiveConfig` takes. It needs admin
   * permission.
   *
   * With `{ key }`, the store then refuses unknown and missing fields at every depth of the document. Fields that are
   * optional or have a default may be left out. Unknown fields are accepted only in a `z.record`, a `z.looseObject` and
   * some intersections. The call first runs your schema, with its refinements, on the stored document.
   *
   * The `warnings` of the result name each field with a rule that the store cannot check on later writes, such as
   * `.refine()` or `.trim()`. Of a `z.url()`, the store checks only that it begins with a scheme.
   *
   * @param scope - `{ key }` for a document. A string is the prefix of a folder, whose keys the store can check only
   *   one at a time.
   * @throws RaftdbError `SCHEMA_VIOLATION` if the stored document breaks the schema or its refinements, except with
   *   `force` or `dryRun`. Nothing is published then.
   */
  async publishSchema(
    scope: SchemaScope | string,
    schema: PublishableSchema,
    options: PublishDocumentOptions = {},
  ): Promise<SchemaReport> {
    checkOptions('publishSchema', options, ['force', 'dryRun', 'after', ...callNames]);
    const publisher = new SchemaPublisher(
      new SchemaRequests(this.requester, this.keyNames),
      this,
      this.requester.format,
    );
    return publisher.publish(typeof scope === 'string' ? { prefix: scope } : scope, schema, options);
  }

  /** Returns the schemas whose key or prefix this client may read. */
  async listSchemas(options: CallOptions & Pick<ReadOptions, 'level'> = {}): Promise<AttachedSchema[]> {
    checkOptions('listSchemas', options, ['level', ...callNames]);
    return new SchemaRequests(this.requester, this.keyNames).list(options);
  }

  /** Removes the schema of a key or prefix, and returns whether there was one. */
  async deleteSchema(scope: SchemaScope, options: SchemaCondition = {}): Promise<boolean> {
    checkOptions('deleteSchema', options, ['ifDigest', ...callNames]);
    return new SchemaRequests(this.requester, this.keyNames).delete(scope, options);
  }

  /**
   * The dry run of {@link deleteSchema}. Its `warnings` say if values would no longer be concealed, or lasting versions
   * would be discarded.
   *
   * @throws RaftdbError `INVALID_PARAMETER` from a node of 0.8.0.
   */
  async previewSchemaDeletion(scope: SchemaScope, options: SchemaCondition = {}): Promise<SchemaDeletion> {
    checkOptions('previewSchemaDeletion', options, ['ifDigest', ...callNames]);
    return new SchemaRequests(this.requester, this.keyNames).previewDeletion(scope, options);
  }

  /**
   * Returns the status of every open watch, cache, live configuration, election and registration. That includes a cache
   * that has failed.
   */
  backgroundStatus(): BackgroundStatus[] {
    return [...this.requester.lifecycle.loops].map(({ status }) => status);
  }

  /**
   * Sends any request of the HTTP API, such as `GET /cluster`. The option `body` is sent as JSON. Binary values in the
   * response stay in base64, and no namespace applies.
   *
   * It retries writes, and adds an idempotency key where the route takes one. The exceptions are a POST to `/batch`,
   * `/token`, `/restore`, `/join` or `/cluster/*`: after an unknown outcome it is retried only if you pass an
   * `idempotencyKey`.
   */
  async request<Body = unknown>(
    method: Method,
    path: string,
    { body, ...options }: RetryOptions & { readonly body?: unknown } = {},
  ): Promise<Body> {
    checkOptions('request', options, [...callNames, 'idempotencyKey']);
    const text = body === undefined ? undefined : jsonOf(body, this.requester.format, 'body');
    return this.requester.json<Body>(rawCall(this.requester, { method, path, body: text }, options));
  }

  /**
   * Downloads all keys at one revision, in the format that {@link restore} takes. `timeoutMs` limits how long the
   * transfer may make no progress, not its total time. With the level `stale`, it returns what one node has, even
   * without a leader.
   */
  async backup({ level, tokens, allowPlain, ...options }: BackupOptions = {}): Promise<Backup> {
    checkOptions('backup', { level, tokens, allowPlain, ...options }, ['level', 'tokens', 'allowPlain', ...callNames]);
    this.requireRoot('backup');
    const call = {
      kind: 'download',
      method: 'GET',
      path: `/backup${queryOf({ level, tokens: tokens === true || undefined })}`,
      headers: allowPlain === true ? { [allowHeader]: 'plain' } : undefined,
      ...options,
    } as const;
    const stream = await this.requester.open(call, options.timeoutMs ?? this.requester.timeoutMs);
    return { revision: Number(stream.response.header('raftdb-revision')), bytes: stream.bytes() };
  }

  /**
   * Replaces all keys with those of a backup. `timeoutMs` limits how long the transfer may make no progress, not its
   * total time.
   *
   * If a node is too busy to continue but still responds at `/livez`, the client waits for it for up to 10 minutes at a
   * time. Behind a load balancer, another node may respond there, so a restore can wait that long at a frozen node. To
   * avoid that, restore through the nodes' own addresses.
   *
   * @param open - Returns the bytes of the backup, from the beginning each time that it is called.
   */
  async restore(
    open: () => AsyncIterable<Uint8Array>,
    { bumpRevision, allowOpen, ...options }: RestoreOptions = {},
  ): Promise<Restored> {
    checkOptions('restore', { bumpRevision, allowOpen, ...options }, [
      ...callNames,
      'idempotencyKey',
      'bumpRevision',
      'allowOpen',
    ]);
    this.requireRoot('restore');
    const call = {
      kind: 'upload',
      method: 'POST',
      path: `/restore${queryOf({ 'bump-revision': bumpRevision })}`,
      headers: allowOpen === true ? { [allowHeader]: 'open' } : undefined,
      body: open,
      ...options,
    } as const;
    const { idempotencyKey = this.requester.newIdempotencyKey() } = options;
    return this.requester.json<Restored>({ ...call, idempotencyKey, usesNodeRetention: true });
  }

  /** Returns the metrics of the node that responds, in the Prometheus text format. */
  async metrics(options: CallOptions = {}): Promise<string> {
    checkOptions('metrics', options, callNames);
    return this.requester.text({ kind: 'read', method: 'GET', path: '/metrics', ...options });
  }

  /** Resolves when a node can serve requests, and rejects if none can within `timeoutMs`. */
  async ready(options: CallOptions = {}): Promise<void> {
    checkOptions('ready', options, callNames);
    await this.requester.json({ kind: 'healthCheck', method: 'GET', path: '/readyz', ...options });
  }

  /** Yields the current holder of a lock, and then each new one. It yields null when the lock is free. */
  followHolder<Value = unknown>(
    name: string,
    options: Pick<WatchOptions, 'signal' | 'onError'> = {},
  ): AsyncGenerator<Holder<Value> | null, void> {
    checkOptions('followHolder', options, ['signal', 'onError']);
    return openHolderWatch<Value>(this.parts, name, options);
  }

  /**
   * Ends watches and caches, aborts `held.signal`, waits for the work under each lock, releases locks and leases, and
   * closes all connections. If no release succeeds for 3 seconds, it gives up, and the remaining ones expire.
   * Unfinished and later calls reject with `SHUTTING_DOWN`, so await your writes first.
   *
   * Until you call it, leases, watches and caches keep the process alive, and so can the probes of a failed node for
   * some seconds. Do not await it inside the work of a lock: each would wait for the other, with the lock held.
   */
  async close(): Promise<void> {
    await this.requester.lifecycle.close();
  }

  /** @internal */
  get parts(): ClientParts {
    return { store: this, requester: this.requester, keyNames: this.keyNames };
  }

  private requireRoot(method: string): void {
    if (this.keyNames.prefix !== '') {
      throw new TypeError(`${method} covers the whole store. Call it on a client without a namespace.`);
    }
  }
}

function credentialsOf({ token, tokenFile }: ClientOptions): Pick<SenderOptions, 'headers' | 'tokenProvider'> {
  if (token !== undefined && tokenFile !== undefined) {
    throw new TypeError('RaftdbClient takes either token or tokenFile.');
  }
  if (typeof token === 'string') {
    return { headers: { authorization: `Bearer ${token.trim()}` } };
  }
  return { headers: {}, tokenProvider: tokenFile === undefined ? token : tokenFileReader(tokenFile) };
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

function transportOf(
  { transport, tls }: ClientOptions,
  { hostNames }: Endpoints,
): Pick<RequesterOptions, 'transport' | 'repeatsLookups'> {
  return transport === undefined
    ? { transport: defaultTransport(tls, hostNames), repeatsLookups: false }
    : { transport: withAbortSignals(transport), repeatsLookups: hostNames.length > 0 };
}
