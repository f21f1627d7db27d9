import type { RaftdbError } from '../errors.js';
import type { JsonFormat } from '../json-format.js';
import type { Lifecycle } from '../lifetime/lifecycle.js';
import type { Scope } from '../lifetime/scope.js';
import type { TlsOptions } from '../transport/transport.js';
import { parseWithBytes } from '../values/wire-form.js';
import { AttemptLoop } from './attempts/attempt-loop.js';
import type { LoopContext } from './attempts/attempt-loop.js';
import type { Parser, Result, Success } from './attempts/attempt.js';
import { ClockRefusals } from './attempts/clock-refusal.js';
import { LogClock } from './attempts/expiry.js';
import { Outage } from './attempts/outage.js';
import { guessedRacesMax } from './attempts/race.js';
import { Sender } from './attempts/sender.js';
import type { SenderOptions } from './attempts/sender.js';
import { withoutBatches } from './batching/channel.js';
import type { Channel } from './batching/channel.js';
import { Combiner } from './batching/combiner.js';
import { awaitedRevision, clusterIdHeader } from './call.js';
import type { Call } from './call.js';
import { Deadline } from './deadline.js';
import { Failover } from './failover/failover.js';
import type { SearchOptions } from './failover/node-search.js';
import { rulesOf } from './kinds.js';
import { WriteOrder } from './ordering/write-order.js';
import type { ClientLimits } from './ordering/write-order.js';
import { newPool } from './pools/lanes.js';
import type { Lane } from './pools/lanes.js';
import { NamedPools, ticketRequestsMax, waitersPerLockMax } from './pools/named-pools.js';
import { Pool } from './pools/pool.js';
import { ResponseStream } from './response-stream.js';
import { isFromNode } from './verdict.js';

export interface RequesterOptions extends SenderOptions, SearchOptions, ClientLimits, Pick<LoopContext, 'onAttempt'> {
  /** Whether a silent node may be left before `attemptMs`. */
  readonly failsOverEarly: boolean;
  readonly batching: boolean;
  readonly ordering: boolean;
}

/** A response about a lock or lease. */
export interface Timed<Body> {
  readonly body: Body;
  /** When the attempt that got it was sent, by `Runtime.nowMs()`. */
  readonly sentMs: number;
  /** An earlier attempt may have had this result already. */
  readonly isRepeated: boolean;
  readonly clusterId: string | null;
}

/** For the calls of one renewal. */
export type RenewalLimits = Partial<Pick<Call, 'kind' | 'signal' | 'timeoutMs' | 'waitMs'>>;

/** A request of a renewal is abandoned once so many later renewals have become overdue too. */
const overdueRenewalsMax = 3;

const asJson: Parser = (text): unknown => JSON.parse(text);

/**
 * Performs calls, by the rules that `kinds.ts` has for each. A call passes three stages:
 *
 * 1. `WriteOrder` holds it back behind earlier writes to its keys, and `Combiner` may put it into a batch.
 * 2. Once the `Pool` of its lane has room, `AttemptLoop` sends it until it has a result or its deadline has passed.
 * 3. The `Transport` carries each attempt.
 *
 * Its methods reject with a `RaftdbError`, or with the reason of the call's signal.
 */
export class Requester {
  /** The default timeout of a call, in milliseconds. */
  readonly timeoutMs: number;
  readonly waitWhenLimited: boolean;
  readonly format: JsonFormat;
  private readonly scope: Scope;
  private readonly pools = new Map<Lane, Pool>();
  private readonly loopContext: LoopContext;
  private readonly order: WriteOrder;
  private readonly keyPrefix: string;
  private keyCount = 0;
  /** Why the latest attempt has reached no node; null if it has. */
  obstacle: RaftdbError | null = null;
  /** Watches that have no starting revision yet. A write that overtook one of them would be missing from its events. */
  readonly startingWatches = new Set<Promise<unknown>>();
  /** For each lock that callers of this client wait for, those that do so at the store. */
  readonly lockWaits: NamedPools;
  /** For each semaphore, the callers of this client that are taking their tickets. */
  readonly ticketRequests: NamedPools;

  constructor(
    readonly lifecycle: Lifecycle,
    private readonly options: RequesterOptions,
  ) {
    ({ timeoutMs: this.timeoutMs, waitWhenLimited: this.waitWhenLimited, json: this.format } = options);
    this.scope = lifecycle.requests;
    this.lockWaits = new NamedPools(lifecycle.work, waitersPerLockMax);
    this.ticketRequests = new NamedPools(lifecycle.work, ticketRequestsMax);
    const clock = new LogClock();
    this.loopContext = {
      scope: this.scope,
      runtime: lifecycle.runtime,
      endpoints: options.endpoints,
      clock,
      clockRefusals: new ClockRefusals(lifecycle.runtime, options),
      outage: new Outage(lifecycle.runtime, options.endpoints.count),
      sender: new Sender(this.scope, options, clock),
      failover: options.failsOverEarly ? new Failover(this.scope, options) : null,
      guessedRaces: new Pool(this.scope, guessedRacesMax),
      onResult: this.recordResult.bind(this),
      onAttempt: options.onAttempt,
    };
    const channel: Channel = {
      ...options,
      scope: this.scope,
      obstacle: () => this.obstacle,
      perform: (call, parser) => this.perform(call, parser),
      newIdempotencyKey: () => this.newIdempotencyKey(),
    };
    this.order = new WriteOrder(channel, options.batching ? new Combiner(channel) : withoutBatches(channel));
    this.keyPrefix = lifecycle.runtime.uniqueId();
    this.scope.own(() => {
      options.transport.close();
    });
  }

  /** Whether a node has ever responded, which shows that the addresses are right. */
  get hasReachedNode(): boolean {
    return this.options.endpoints.isConfirmed;
  }

  /** For raftctl, which follows its files. */
  replaceTls(tls: TlsOptions): void {
    this.options.transport.replaceTls?.(tls);
  }

  newIdempotencyKey(): string {
    this.keyCount += 1;
    return `${this.keyPrefix}-${this.keyCount}`;
  }

  /** A response in the client's JSON format. */
  json<Body>(call: Call): Promise<Body> {
    return this.parsed(call, (text) => this.format.parse(text));
  }

  /** A response that may hold stored values. Bytes among them become `Uint8Array`s. */
  withValues<Body>(call: Call, format: JsonFormat = this.format): Promise<Body> {
    return this.parsed(call, (text) => parseWithBytes(text, format));
  }

  text(call: Call): Promise<string> {
    return this.parsed(call, (text) => text);
  }

  parsed<Body>(call: Call, parser: Parser): Promise<Body> {
    return this.order.run(this.options.ordering ? call : { ...call, targets: undefined }, parser) as Promise<Body>;
  }

  /** A response for the client's own use. The program's JSON format does not apply, so it cannot cost a lock. */
  async timed<Body>(call: Call): Promise<Timed<Body>> {
    const { attempt, response, body } = await this.perform(call, asJson);
    const { sentMs, number } = attempt;
    return { body: body as Body, sentMs, isRepeated: number > 1, clusterId: response.header(clusterIdHeader) };
  }

  /** A response that goes on for as long as the caller reads it. The call's timeout is for its headers. */
  async open(call: Call, silenceMs: number): Promise<ResponseStream> {
    const scope = this.scope.child(call.signal);
    try {
      const { attempt, response } = await this.perform({ ...call, signal: scope.signal }, null);
      const { endpoint } = attempt;
      const leaveNode = (): void => {
        this.options.endpoints.leave(endpoint);
      };
      return new ResponseStream(scope, response, { endpoint, silenceMs, leaveNode });
    } catch (error) {
      scope.end();
      throw error;
    }
  }

  /**
   * Runs a renewal when a connection is free, and waits for it for `patienceMs` or the client's `attemptMs`. A renewal that takes longer goes
   * on outside its lane, while further calls go to the next node.
   *
   * @param untilMs - When the lease ends. The most urgent renewal goes first.
   */
  async runRenewal(
    renew: (limits: RenewalLimits) => Promise<void>,
    {
      patienceMs,
      untilMs,
      signal,
    }: { readonly patienceMs: number; readonly untilMs: number; readonly signal: AbortSignal },
  ): Promise<void> {
    const { endpoints, attemptMs } = this.options;
    const timeoutMs = Math.min(patienceMs, attemptMs);
    const send = async (): Promise<void> => {
      const { forRenewals } = endpoints;
      const renewal = renew({ kind: 'renewal', signal, timeoutMs, waitMs: timeoutMs * overdueRenewalsMax });
      if (await this.scope.settlesWithin(renewal, timeoutMs)) {
        return renewal;
      }
      endpoints.leave(forRenewals);
    };
    await this.poolOf('renewals').run(send, { leaveQueueByMs: untilMs }, signal);
  }

  private perform(call: Call, parser: Parser): Promise<Success> {
    const { timeoutMs = this.options.timeoutMs, waitMs = 0, after, signal, onExtended } = call;
    const { lane, waitsWhenQueued = false, attemptMs: attemptMsMax = Infinity } = rulesOf(call);
    const attemptMs = Math.min(attemptMsMax, this.options.attemptMs);
    const waitsWhenLimited = this.options.waitWhenLimited && call.timeoutMs === undefined;
    const pool = this.poolOf(lane);
    const limits = { timeoutMs, attemptMs, waitMs, waitsWhenLimited, waitsWhenQueued, pool, onExtended };
    const deadline = new Deadline(this.scope.runtime, limits, call.startedMs);
    const send = (): Promise<Success> => new AttemptLoop(call, parser, deadline, this.loopContext).run();
    const revision = lane === 'waitingReads' ? awaitedRevision(call.path) : 0;
    return after === undefined
      ? pool.run(send, deadline, signal, revision)
      : this.scope.settlesWithin(after, timeoutMs / 2, signal).then(() => pool.run(send, deadline, signal, revision));
  }

  private poolOf(lane: Lane): Pool {
    let pool = this.pools.get(lane);
    if (pool === undefined) {
      pool = newPool(lane, this.scope, () => this.obstacle);
      this.pools.set(lane, pool);
    }
    return pool;
  }

  /** Keeps what an attempt has shown for the calls that wait. */
  private recordResult(call: Call, result: Result): void {
    const failed = 'error' in result ? result : null;
    const obstacle = failed === null || isFromNode(failed.error) ? null : failed.error;
    if (obstacle !== null && call.signal?.aborted === true) {
      return;
    }
    this.obstacle = obstacle;
    this.poolOf(rulesOf(call).lane).history.record(failed, result.attempt.sentMs, this.scope.runtime.nowMs());
    if (obstacle === null) {
      this.options.endpoints.isConfirmed = true;
      if (failed === null || failed.next === 'stop') {
        this.loopContext.outage.end();
      }
    }
  }
}
