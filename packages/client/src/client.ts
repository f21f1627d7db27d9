import type { Holder, Restored } from '../../../src/api/answers.js';
import type { AttachedSchema, JsonSchema, SchemaReport, SchemaScope } from '../../../src/api/schemas.js';
import { callNames, callOptionsOf, checkOptions, requireText } from './check-options.js';
import { schedule } from './jobs/schedule.js';
import type { JobWork, ScheduleOptions } from './jobs/schedule-options.js';
import type { JsonFormat } from './json-format.js';
import { queryOf } from './keys.js';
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
import type { SchemaOptions } from './schemas/schema-requests.js';
import { defaultTransport, tokenFileReader } from './transport/default-transport.js';
import { withAbortSignals } from './transport/transport.js';
import type { TlsOptions, Transport } from './transport/transport.js';
import { UpdateTime } from './updating/update-time.js';
import { UpdateQueues } from './updating/updates.js';
import type { Updated, UpdateOptions, Updater } from './updating/updates.js';
import { jsonOf } from './values/checked-json.js';
import { warnOfSecondArgument } from './warnings.js';
import { CachedKeys } from './watching/cached-keys.js';
import type { CacheOptions } from './watching/cached-keys.js';
import { openHolderWatch, openWatch } from './watching/open-watch.js';
import { requireSelection } from './watching/selection.js';
import type { WatchEvent, WatchOptions } from './watching/watch.js';

export interface ClientOptions {
  /** Addresses of the nodes, such as `http://localhost:8091`. Any of them may be down. */
  readonly endpoints: string | readonly string[];
  /** `ID.SECRET` or a JWT. A function is called again after five seconds, and when a node refuses its token. */
  readonly token?: string | TokenProvider | undefined;
  /** In place of `token`: a file with it, such as a projected service account token. It may change at any time. */
  readonly tokenFile?: string | undefined;
  /** Precedes every key, prefix and lock name, as with the method `namespace`. */
  readonly namespace?: string | undefined;
  /** Certificates, where the authority of the nodes is a private one. With any of them, endpoints without a scheme use HTTPS. */
  readonly tls?: TlsOptions | undefined;
  /** How long a call may take by default, with all attempts and the wait for a connection, in milliseconds. Default: 15,000. */
  readonly timeoutMs?: number | undefined;
  /** How long a node may be silent before another is tried, in milliseconds. Default: 6,000, or about 500 if probes show that it has failed. */
  readonly attemptMs?: number | undefined;
  /** Backing off at a per-client limit does not count towards the default timeout, as batch jobs want it. Default: false. */
  readonly waitWhenLimited?: boolean | undefined;
  /** Whether concurrent gets, puts and deletes may share requests. Default: true. */
  readonly batching?: boolean | undefined;
  /** Whether writes to one key wait for each other, so that they take effect in the order of the calls. Default: true. */
  readonly ordering?: boolean | undefined;
  /** Called after each attempt, for logs and metrics. */
  readonly onAttempt?: ((report: AttemptReport) => void) | undefined;
  /** Reads and writes values in place of `JSON`, such as numbers of more digits than JavaScript keeps. */
  readonly json?: JsonFormat | undefined;
  /** Default: Node's HTTP client, and `fetch` in a browser. */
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
  'tls',
  'timeoutMs',
  'attemptMs',
  'waitWhenLimited',
  'batching',
  'ordering',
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
  /** Includes the tokens, for `raftctl restore --tokens`. Their digests give read access to the cluster, so encrypt the bytes. */
  readonly tokens?: boolean | undefined;
}

export interface RestoreOptions extends RetryOptions {
  /** How far the revision rises above that of the store and of the backup. Default: 1,000,000,000. */
  readonly bumpRevision?: number | undefined;
}

/** A client of one cluster. It needs no connection to begin with, and can be used for the whole life of a program. */
export class RaftdbClient extends Reader {
  private readonly updateQueues = new UpdateQueues();

  /** @param options - Or the endpoints alone. */
  constructor(options: ClientOptions | ClientOptions['endpoints']) {
    warnOfSecondArgument('new RaftdbClient', arguments.length);
    const isList = typeof options !== 'object' || Array.isArray(options);
    const given = isList ? { endpoints: options as ClientOptions['endpoints'] } : (options as ClientOptions);
    checkOptions('RaftdbClient', given, clientNames);
    const {
      namespace = '',
      tls,
      timeoutMs = 15_000,
      attemptMs = 6000,
      waitWhenLimited = false,
      batching = true,
      onAttempt,
      json = JSON,
      runtime = systemRuntime,
    } = given;
    const endpoints = new Endpoints(given.endpoints, tls, runtime);
    const credentials = credentialsOf(given);
    const lifecycle = new Lifecycle(runtime, credentials.tokenProvider !== undefined, given.limitsTokenWait);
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
      new Namespace(namespace),
    );
  }

  /**
   * This client, confined to the keys and locks that begin with `prefix`, which it names without it. Both share their connections, and
   * close together. A subclass with `#private` members needs the option `namespace` instead.
   */
  namespace(prefix: string): this {
    requireText('A prefix', prefix);
    return Object.create(this, { keyNames: { value: new Namespace(this.keyNames.fullPrefix(prefix)) } }) as this;
  }

  /**
   * Changes a value without losing a concurrent write. `updater` runs again whenever another write came between, so it should have no
   * other effect. The key keeps its lease or expiry, unless the options name one.
   *
   * @throws RaftdbError `CONDITION_FAILED` if other writes came between until the end of `timeoutMs`.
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
   * Every change of keys, in order, none twice and none left out, also over lost connections. It goes on until the caller leaves the
   * loop or closes the client. It starts at this call, and includes the keys that this client writes before the loop.
   */
  watch<Value = unknown>(options: WatchOptions = {}): AsyncGenerator<WatchEvent<Value>, void> {
    checkOptions('watch', options, [...watchNames, 'signal', 'onError']);
    requireSelection(options);
    return openWatch<Value>(this.parts, options);
  }

  /**
   * A live copy of all keys that begin with a prefix, which is read without a request. Resolves when it is complete.
   *
   * @param options - `signal` also ends the copy later.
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

  /** A lease that renews itself. Keys that are written with its id go when this program dies or closes the client. */
  async lease(ttl: string, options: CallOptions = {}): Promise<HeldLease> {
    checkOptions('lease', options, callNames);
    const { signal, timeoutMs } = options;
    return this.requester.lifecycle.run(signal, (scope) => openLease(this.requester, scope, { ttl, timeoutMs }));
  }

  /**
   * Lists this program as an instance of a service, and lists it again whenever its lease or key was lost. Resolves when it is listed.
   *
   * @param service - A folder, such as `services/web`.
   * @param options - `signal` also deregisters the instance later.
   */
  async register(service: string, value: unknown, options: RegisterOptions = {}): Promise<Registration> {
    requireText('A service', service);
    checkOptions('register', options, ['id', 'ttl', 'onError', ...callNames]);
    const { lifecycle } = this.requester;
    const { id = lifecycle.runtime.uniqueId(), ttl = '10s' } = options;
    return Registration.open(lifecycle, { ...options, store: this, prefix: folderOf(service), id, ttl, value });
  }

  /** A live list of the instances that have called {@link register}. Resolves when it is complete, or as `whenUnreachable` says. */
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
   * Runs `work` while this client holds the lock. Waits for the lock as long as `waitMs` says, and gives it back afterwards.
   *
   * @throws RaftdbError `LOCKED` if somebody else holds it until the end of `waitMs`, `LOCK_LOST` if the lock was lost before the work was
   *   done.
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
   * Runs `work` whenever this client leads, until `signal` aborts or the client is closed. The work should last as long as it leads: until
   * `held.signal` aborts. Rejects if no node answers at first, and with what `work` throws while it leads, except for an outage or
   * a full store.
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
   * Runs `work` at the times of a cron expression, on one of the clients that schedule this job. The schedule's state is in the store,
   * so a run that was interrupted or missed is made up, and a failed one is retried. A run can complete twice: use its `dueAt` as the
   * idempotency key.
   *
   * The result resolves when `signal` aborts or the client is closed. It never rejects, because the job outlasts every error.
   *
   * @param name - The job's lock, and the folder of its keys. `raftctl jobs` looks under `jobs/` by default.
   * @throws TypeError at once if an option is invalid, such as the cron expression or the time zone.
   */
  schedule(name: string, options: ScheduleOptions, work: JobWork): Election {
    return schedule(this.parts, name, options, work);
  }

  /**
   * Runs `work` with one of `limit` permits. Callers start in order of arrival, and wait as with {@link lock}. `held` is the caller's
   * own ticket, so its fence excludes no other holder.
   *
   * @throws RaftdbError `LOCKED` if no permit is free at the end of `waitMs`, `LOCK_LOST` if it was lost before the work was done.
   */
  semaphore<Result>(name: string, options: SemaphoreOptions, work: LockWork<Result>): Promise<Result> {
    return runWithPermit(this.parts, name, options, work);
  }

  /** Makes the store refuse values that break a JSON Schema. Present values stay, and the report names those that break it. */
  async putSchema(scope: SchemaScope, schema: JsonSchema, options: SchemaOptions = {}): Promise<SchemaReport> {
    checkOptions('putSchema', options, ['nested', 'dryRun', 'after', ...callNames]);
    return new SchemaRequests(this.requester, this.keyNames).put(scope, schema, options);
  }

  /**
   * As {@link putSchema}, for the Zod schema that `LiveConfig` takes. The `warnings` name the members whose rules the store cannot check.
   *
   * @param scope - `{ key }` for a document, in which the store then refuses unknown and missing names. A string is the prefix of a
   *   folder, whose keys are checked one at a time.
   * @throws RaftdbError `SCHEMA_VIOLATION` if the stored document breaks the schema or its refinements, except with `force` or `dryRun`.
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

  /** The schemas whose key or prefix this client may read. */
  async listSchemas(options: CallOptions = {}): Promise<AttachedSchema[]> {
    checkOptions('listSchemas', options, callNames);
    return new SchemaRequests(this.requester, this.keyNames).list(options);
  }

  /** @returns Whether there was one. */
  async deleteSchema(scope: SchemaScope, options: CallOptions = {}): Promise<boolean> {
    checkOptions('deleteSchema', options, callNames);
    return new SchemaRequests(this.requester, this.keyNames).delete(scope, options);
  }

  /** The status of every watch, copy, live configuration, election and registration that is open, also of a copy that has failed. */
  backgroundStatus(): BackgroundStatus[] {
    return [...this.requester.lifecycle.loops].map(({ status }) => status);
  }

  /**
   * Sends a request that has no method of its own here, such as `GET /cluster`. Bytes values in the response stay base64, and
   * no namespace applies.
   *
   * @param body - In JSON.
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
   * All keys of one revision, in the form that {@link restore} takes. `timeoutMs` limits the wait for each piece. The level `stale` gives what one
   * node has, also without a leader.
   */
  async backup({ level, tokens, ...options }: BackupOptions = {}): Promise<Backup> {
    checkOptions('backup', { level, tokens, ...options }, ['level', 'tokens', ...callNames]);
    this.requireRoot('backup');
    const call = {
      kind: 'download',
      method: 'GET',
      path: `/backup${queryOf({ level, tokens: tokens === true || undefined })}`,
      ...options,
    } as const;
    const stream = await this.requester.open(call, options.timeoutMs ?? this.requester.timeoutMs);
    return { revision: Number(stream.header('raftdb-revision')), bytes: stream.bytes() };
  }

  /**
   * Replaces all keys by those of a backup. `timeoutMs` limits the time in which no node responds, not that of the upload.
   *
   * @param open - Gives its bytes, from the beginning each time.
   */
  async restore(
    open: () => AsyncIterable<Uint8Array>,
    { bumpRevision, ...options }: RestoreOptions = {},
  ): Promise<Restored> {
    checkOptions('restore', { bumpRevision, ...options }, [...callNames, 'idempotencyKey', 'bumpRevision']);
    this.requireRoot('restore');
    const call = {
      kind: 'upload',
      method: 'POST',
      path: `/restore${queryOf({ 'bump-revision': bumpRevision })}`,
      body: open,
      ...options,
    } as const;
    const { idempotencyKey = this.requester.newIdempotencyKey() } = options;
    return this.requester.json<Restored>({ ...call, idempotencyKey, usesNodeRetention: true });
  }

  /** The metrics of the node that responds, in Prometheus text format. */
  async metrics(options: CallOptions = {}): Promise<string> {
    checkOptions('metrics', options, callNames);
    return this.requester.text({ kind: 'read', method: 'GET', path: '/metrics', ...options });
  }

  /** Resolves when a node can answer requests. @throws RaftdbError if none can within `timeoutMs`. */
  async ready(options: CallOptions = {}): Promise<void> {
    checkOptions('ready', options, callNames);
    await this.requester.json({ kind: 'healthCheck', method: 'GET', path: '/readyz', ...options });
  }

  /** Who holds a lock, or leads: the present holder first, then each change. */
  followHolder<Value = unknown>(
    name: string,
    options: Pick<WatchOptions, 'signal' | 'onError'> = {},
  ): AsyncGenerator<Holder<Value> | null, void> {
    checkOptions('followHolder', options, ['signal', 'onError']);
    return openHolderWatch<Value>(this.parts, name, options);
  }

  /**
   * Ends watches and cached copies, gives locks and leases back as soon as their work has ended, and closes all connections. Calls that
   * are still under way then, and later ones, reject with `SHUTTING_DOWN`.
   */
  async close(): Promise<void> {
    await this.requester.lifecycle.close();
  }

  private get parts(): ClientParts {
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
