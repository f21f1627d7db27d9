import { hasCode, RaftdbError } from '../errors.js';
import { limitPauseMs, jittered } from '../requests/back-off.js';
import { isStoreFull, isUntrusted, limitOf } from '../requests/verdict.js';
import { callBack } from './call-back.js';
import type { Scope } from './scope.js';

/**
 * The state of background work.
 *
 * - `starting`: the store has not responded yet.
 * - `active`: the work is up to date. An election is active both while it leads and while it waits.
 * - `retrying`: the work was interrupted by `error`, and will continue by itself.
 * - `failed`: the store has refused the work, as with `FORBIDDEN`, or your code has thrown an error. A watch then
 *   throws, and `elect()` rejects.
 * - `closed`: your program has ended the work.
 */
export type BackgroundState = 'starting' | 'active' | 'retrying' | 'failed' | 'closed';

/** The status of a watch, a cache, a live configuration, an election or a registration. */
export interface BackgroundStatus {
  /** `watch`, `copy` (a cache), `configuration`, `election` or `registration`. */
  readonly kind: BackgroundKind;
  /** The watched keys and prefixes, or the name of the lock. */
  readonly name: string;
  /** See {@link BackgroundState}. */
  readonly state: BackgroundState;
  /** The latest error while the state is `retrying` or `failed`; otherwise null. */
  readonly error: unknown;
  /** How long the work has been behind the store, in milliseconds. 0 while it is active. */
  readonly inactiveMs: number;
  /** The keys of a live configuration that keep their previous values, because the stored ones are invalid. */
  readonly withheldKeys?: readonly string[];
}

/** Locks and leases use a loop only for its backoff, and show no status. */
export type BackgroundKind = 'watch' | 'copy' | 'configuration' | 'election' | 'registration' | 'lock' | 'lease';

export interface ErrorOptions {
  /** Called with each error that interrupts or ends the work. If it throws, that is an uncaught exception. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface BackgroundOptions extends ErrorOptions {
  readonly kind: BackgroundKind;
  readonly name: string;
  /** Called when the work is active again after an error. */
  readonly onRecovered?: () => void;
  /** Nobody awaits the work, so it also retries after an error that would end it, in case an operator removes the cause. */
  readonly isPersistent?: boolean;
  /** The client's token comes from a file or a function, so a refused one may be about to be replaced. */
  readonly hasChangingToken?: boolean;
  /** It keeps retrying however late that replacement is. */
  readonly outlastsLateToken?: boolean;
}

/** For the Nest module, which owns the loops of its watches and elections. */
export interface LoopOption {
  /** @internal */
  readonly loop?: BackgroundLoop | undefined;
}

interface Problem {
  readonly error: unknown;
  readonly sinceMs: number;
}

/** The first and the longest pause between attempts, in milliseconds. A lease has little time, and a lock attempt is a write. */
const pausesMs: Readonly<Record<BackgroundKind, readonly [first: number, longest: number]>> = {
  watch: [100, 1000],
  copy: [100, 1000],
  configuration: [100, 1000],
  election: [600, 1000],
  registration: [200, 1000],
  lock: [600, 1000],
  lease: [50, 50],
};

/** Pause at a full store, in milliseconds. */
export const storeFullPauseMs = 1000;

/** Pause of persistent work after an error that needs an operator, in milliseconds. */
const refusalPauseMs = 10_000;

/** Work that has been active retries quickly for this long after its token was refused. Then the refusal needs an operator. */
const lateTokenMsMax = 30_000;
const lateTokenPauseMs = 1000;

/** The status shows a backlog that is older than this, in milliseconds. */
const backlogMsMax = 1000;

/** The `error` of a status that shows a backlog. */
export const backlogError = new Error('Changes are waiting to be applied.');

/** Owns the backoff, the status and the error reports of work that reconnects by itself. */
export class BackgroundLoop {
  private state: Exclude<BackgroundState, 'closed'> = 'starting';
  private error: unknown = null;
  private inactiveSinceMs: number;
  private isPersistent: boolean;
  private wasActive = false;
  /** When the token was first refused since the last success. */
  private refusedSinceMs: number | null = null;
  /** When the latest interruption ended. */
  recoveredMs = -Infinity;
  /** Errors since the last success. */
  failureCount = 0;
  /** Whether the latest error is of another kind than the one before it. */
  isErrorNew = false;
  /** When the oldest event arrived that the owner has not applied yet; null if there is none. */
  backlogSinceMs: number | null = null;
  private problem: Problem | null = null;
  private withheldKeys: readonly string[] = [];

  constructor(
    private readonly scope: Scope,
    private readonly options: BackgroundOptions,
  ) {
    this.inactiveSinceMs = scope.runtime.nowMs();
    this.isPersistent = options.isPersistent === true;
  }

  get status(): BackgroundStatus {
    const { withheldKeys } = this;
    return withheldKeys.length === 0 ? this.condition() : { ...this.condition(), withheldKeys };
  }

  private condition(): BackgroundStatus {
    const { kind, name } = this.options;
    const { scope } = this;
    const nowMs = scope.runtime.nowMs();
    const problem = this.problem ?? this.backlogAt(nowMs);
    if (scope.isEnded && this.state !== 'failed') {
      return { kind, name, state: 'closed', error: null, inactiveMs: 0 };
    }
    if (this.state !== 'active' && (this.state !== 'starting' || problem === null)) {
      const inactiveMs = nowMs - Math.min(this.inactiveSinceMs, problem?.sinceMs ?? Infinity);
      return { kind, name, state: this.state, error: this.error, inactiveMs };
    }
    return problem === null
      ? { kind, name, state: 'active', error: null, inactiveMs: 0 }
      : { kind, name, state: 'retrying', error: problem.error, inactiveMs: nowMs - problem.sinceMs };
  }

  private backlogAt(nowMs: number): Problem | null {
    const sinceMs = this.backlogSinceMs ?? nowMs;
    return nowMs - sinceMs > backlogMsMax ? { error: backlogError, sinceMs } : null;
  }

  /** The store has responded as expected. */
  succeed(): void {
    if (this.state === 'retrying') {
      this.recoveredMs = this.scope.runtime.nowMs();
      callBack(() => this.options.onRecovered?.());
    }
    this.state = 'active';
    this.error = null;
    this.failureCount = 0;
    this.wasActive = true;
    this.refusedSinceMs = null;
  }

  /** From now on nobody awaits the work, see `isPersistent`. */
  persist(): void {
    this.isPersistent = true;
  }

  /** Reports that the owner cannot use what the store sends, until it calls this with null. */
  setProblem(error: unknown, withheldKeys: readonly string[] = []): void {
    this.withheldKeys = withheldKeys;
    this.problem = error === null ? null : { error, sinceMs: this.problem?.sinceMs ?? this.scope.runtime.nowMs() };
    if (error !== null) {
      this.notify(error);
    }
  }

  /**
   * Reports an error, and waits until the next attempt is due.
   *
   * @param scope - Of the attempts. An error that occurs after its end is only a consequence, and is not reported.
   * @throws The error if it is final and the work is not persistent; the reason of the scope.
   */
  async recover(
    error: unknown,
    scope: Scope,
    { isFinal = false, pauseMsMax = Infinity }: { readonly isFinal?: boolean; readonly pauseMsMax?: number } = {},
  ): Promise<void> {
    scope.throwIfAborted();
    if (this.state === 'active') {
      this.inactiveSinceMs = scope.runtime.nowMs();
    }
    const needsOperator = isFinal && !this.awaitsToken(error);
    const persists = this.isPersistent || (this.options.outlastsLateToken === true && this.isTokenLate(error));
    this.state = needsOperator && !persists ? 'failed' : 'retrying';
    this.isErrorNew = kindOf(error) !== kindOf(this.error);
    this.error = error;
    this.failureCount += 1;
    this.notify(error);
    if (this.state === 'failed') {
      throw error;
    }
    await scope.sleep(Math.min(pauseMsMax, needsOperator ? refusalPauseMs : this.pauseAfter(error)));
  }

  /** Waits before an attempt that follows no error. @throws The reason of the scope. */
  backOff(scope: Scope): Promise<void> {
    return scope.sleep(this.pauseAfter(null));
  }

  /** Whether the error refuses a token whose successor is expected soon. */
  awaitsToken(error: unknown): boolean {
    if (!this.isTokenLate(error)) {
      return false;
    }
    const nowMs = this.scope.runtime.nowMs();
    this.refusedSinceMs ??= nowMs;
    return nowMs - this.refusedSinceMs < lateTokenMsMax;
  }

  private isTokenLate(error: unknown): boolean {
    return this.options.hasChangingToken === true && this.wasActive && hasCode(error, 'UNAUTHENTICATED');
  }

  private pauseAfter(error: unknown): number {
    // A 429 without a limit follows many refused tokens.
    if (hasCode(error, 'UNAUTHENTICATED', 'TOO_MANY_REQUESTS') && limitOf(error) === null) {
      return lateTokenPauseMs;
    }
    const { runtime } = this.scope;
    const [firstMs, longestMs] = pausesMs[this.options.kind];
    const grownMs = Math.min(longestMs, firstMs * 2 ** Math.max(0, this.failureCount - 1));
    return limitPauseMs(error, runtime) ?? (isStoreFull(error) ? storeFullPauseMs : jittered(grownMs, runtime));
  }

  private notify(error: unknown): void {
    const { onError } = this.options;
    if (onError !== undefined) {
      callBack(() => {
        if (!this.scope.isEnded || this.state === 'failed') {
          onError(error);
        }
      });
    }
  }
}

function kindOf(error: unknown): unknown {
  return isUntrusted(error) ? 'untrusted' : error instanceof RaftdbError ? error.code : error;
}
