import type { Item } from '../../../../src/shared/protocol/answers.js';
import { durationMs } from '../duration.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { BackgroundLoop, BackgroundStatus, ErrorOptions, LoopOption } from '../lifetime/background-loop.js';
import type { Lifecycle } from '../lifetime/lifecycle.js';
import type { Scope } from '../lifetime/scope.js';
import type { HeldLease } from '../locking/held-lease.js';
import { messageOf } from '../message-of.js';
import type { Reader } from '../reader.js';
import type { CallOptions } from '../requests/call.js';
import { isInterruption, isStoreFull, isWrongSite } from '../requests/verdict.js';
import { warn } from '../warnings.js';

export interface RegisterOptions extends CallOptions, ErrorOptions, LoopOption {
  /**
   * A name that is unique within the service, such as that of a pod. If a later instance registers with the same ID, it
   * takes the key over. Default: a random ID.
   */
  readonly id?: string | undefined;
  /** How long the instance stays listed after this program has crashed. Default: `10s`. */
  readonly ttl?: string | undefined;
}

interface Listing extends RegisterOptions {
  readonly store: Pick<Reader, 'put' | 'getItem' | 'delete'> & {
    lease(ttl: string, options: CallOptions): Promise<HeldLease>;
  };
  /** The folder of the service. */
  readonly prefix: string;
  readonly id: string;
  readonly ttl: string;
  readonly value: unknown;
}

/** After this part of its `ttl`, an instance checks that nobody has deleted its key, or detached it from the lease. */
const checkPart = 1 / 3;

/** `setValue` starts again if the key was edited meanwhile, or its lease has ended unnoticed. */
const valueAttemptsMax = 5;

const formerLeaseIdsMax = 100;

/**
 * An instance that this client keeps listed.
 *
 * Its key is attached to a lease. A background loop checks the key, replaces a lost lease and writes the key again, until
 * the instance is deregistered or the client closes. It leaves the key alone while another instance has taken it over.
 */
export class Registration {
  /** The ID of the instance. */
  readonly id: string;
  /** The key of the instance. */
  readonly key: string;
  private readonly scope: Scope;
  private readonly loop: BackgroundLoop;
  /** The latest lease, which may be lost; null before the first grant. */
  private lease: HeldLease | null = null;
  /** The leases that this instance may have written to the key. The store can still have one that this client counts as lost. */
  private written = new Set<HeldLease>();
  /** The leases that it has replaced, which a quorum recovery can bring back. */
  private formerLeaseIds: readonly string[] = [];
  /** Whether a write of the key has ever succeeded. From then on, every write is conditional. */
  private wasListed = false;
  /** What is written if the key is missing. */
  private value: unknown;
  /** The latest attempt to list the instance. They run one at a time. */
  private attempt: Promise<unknown> = Promise.resolve();
  /** The deletion of a key that has lost its lease; null unless it is in progress or has succeeded. */
  private removal: Promise<void> | null = null;
  /** Resolves when the loop has ended and has tried to remove the instance. */
  private ended: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly lifecycle: Lifecycle,
    private readonly listing: Listing,
  ) {
    const { prefix, id, signal, loop, onError = this.warnUnlessPassing.bind(this) } = listing;
    this.id = id;
    this.value = listing.value;
    this.key = prefix + id;
    this.scope = lifecycle.work.child(signal);
    this.loop =
      loop ?? lifecycle.startLoop(this.scope, { kind: 'registration', name: this.key, isPersistent: true, onError });
  }

  /** Resolves when the instance is listed. Rejects if the first attempt fails, unless the caller owns the loop. @internal */
  static open(lifecycle: Lifecycle, listing: Listing): Promise<Registration> {
    const checkMs = durationMs('ttl', listing.ttl) * checkPart;
    const registration = new Registration(lifecycle, listing);
    return new Promise((resolve, reject) => {
      const onListed = (): void => {
        resolve(registration);
      };
      const running = lifecycle.run(undefined, () => registration.run(checkMs, onListed, reject));
      registration.ended = Promise.allSettled([running]);
    });
  }

  /** The state is `retrying` while the instance may be missing from the list. */
  get status(): BackgroundStatus {
    return this.loop.status;
  }

  /**
   * Changes the value that callers see, also if the instance registers again later.
   *
   * @throws RaftdbError as `put` does, or `CONDITION_FAILED` if another instance has taken over the ID.
   */
  async setValue(value: unknown): Promise<void> {
    await this.inSequence(async () => {
      for (let attempt = 1; ; attempt += 1) {
        const { lease, item } = await this.inspect();
        if (!this.mayReplace(item)) {
          const message = 'Another instance has registered with the same id, and nothing was changed.';
          throw new RaftdbError(message, { code: 'CONDITION_FAILED', status: null });
        }
        try {
          await this.write(value, lease, item);
          this.value = value;
          return;
        } catch (error) {
          if (attempt === valueAttemptsMax || !hasCode(error, 'CONDITION_FAILED', 'LEASE_NOT_FOUND')) {
            throw error;
          }
        }
      }
    });
  }

  /**
   * Removes the instance at once, as closing the client does.
   *
   * @throws RaftdbError if the store does not confirm the removal. The instance then expires after its `ttl`.
   */
  async deregister(): Promise<void> {
    this.scope.end();
    await Promise.all([this.revoke(), this.ended]);
  }

  /**
   * The whole life of the instance, in the background.
   *
   * @param onListed - Called after each check that has succeeded.
   * @param onEnded - Gets the reason why the loop has ended, before the instance is removed.
   */
  private async run(checkMs: number, onListed: () => void, onEnded: (reason: unknown) => void): Promise<void> {
    try {
      await this.keepListed(checkMs, onListed);
    } catch (reason) {
      onEnded(reason);
    }
    this.scope.end();
    await this.revoke();
  }

  private async revoke(): Promise<void> {
    await Promise.all([this.lease?.revoke(), ...[...this.written].map((lease) => lease.revoke())]);
    if (this.wasListed) {
      await (this.removal ??= this.lifecycle.cleanUp(this.lifecycle.work, ({ signal }) =>
        this.deleteIfDetached(signal),
      ));
    }
  }

  /** A plain put since the last check has made the key permanent. */
  private async deleteIfDetached(signal: AbortSignal): Promise<void> {
    const { store, timeoutMs } = this.listing;
    try {
      const item = await store.getItem(this.key, { signal, timeoutMs });
      if (item !== undefined && item.lease === undefined) {
        await store.delete(this.key, { ifRevision: item.modRevision, signal, timeoutMs });
      }
    } catch (error) {
      if (!hasCode(error, 'CONDITION_FAILED')) {
        this.removal = null;
        throw error;
      }
    }
  }

  /** @throws The reason of the scope, or the error of the first attempt. */
  private async keepListed(checkMs: number, onListed: () => void): Promise<never> {
    const { scope, loop } = this;
    for (;;) {
      try {
        const lease = await this.inSequence(() => this.list());
        loop.succeed();
        onListed();
        await scope.sleep(checkMs, lease.signal);
      } catch (error) {
        if (!this.wasListed && this.listing.loop === undefined) {
          throw error;
        }
        await loop.recover(error, scope, { isFinal: !passesByItself(error) });
      }
    }
  }

  private warnUnlessPassing(error: unknown): void {
    if (this.loop.isErrorNew && (!passesByItself(error) || isWrongSite(error))) {
      warn(`The instance ${JSON.stringify(this.key)} may not be listed: ${messageOf(error)}`);
    }
  }

  private inSequence<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const result = this.attempt.then(attempt, attempt);
    this.attempt = result;
    return result;
  }

  /** Attaches the key to the current lease. A key that exists keeps its value, which somebody may have edited. */
  private async list(): Promise<HeldLease> {
    const { lease, item } = await this.inspect();
    if (item?.lease !== lease.id && this.mayReplace(item)) {
      await this.write(item === undefined ? this.value : item.value, lease, item);
    }
    return lease;
  }

  /** Replaces a lost lease, and reads the key. The first listing reads nothing, because it takes the key over in any case. */
  private async inspect(): Promise<{ readonly lease: HeldLease; readonly item: Item | undefined }> {
    const { store, ttl } = this.listing;
    if (this.lease === null || this.lease.signal.aborted) {
      this.lease = await store.lease(ttl, this.limits);
    }
    return {
      lease: this.lease,
      item: this.wasListed ? await store.getItem(this.key, this.limits) : undefined,
    };
  }

  /** A key with another lease belongs to a successor. */
  private mayReplace(item: Item | undefined): boolean {
    return item?.lease === undefined || this.isOwn(item.lease);
  }

  private isOwn(leaseId: string): boolean {
    return this.formerLeaseIds.includes(leaseId) || [...this.written].some(({ id }) => id === leaseId);
  }

  private async write(value: unknown, lease: HeldLease, replaced: Item | undefined): Promise<void> {
    const ifRevision = this.wasListed ? (replaced?.modRevision ?? 0) : undefined;
    this.written.add(lease);
    await this.listing.store
      .put(this.key, value, { lease: lease.id, ifRevision, ...this.limits })
      .catch((error: unknown) => {
        if (hasCode(error, 'LEASE_NOT_FOUND')) {
          lease.lose(error);
        }
        throw error;
      });
    const replacedIds = [...this.written].filter((each) => each !== lease).map(({ id }) => id);
    this.formerLeaseIds = [...this.formerLeaseIds, ...replacedIds].slice(-formerLeaseIdsMax);
    this.written = new Set([lease]);
    this.wasListed = true;
  }

  private get limits(): CallOptions {
    return { signal: this.scope.signal, timeoutMs: this.listing.timeoutMs };
  }
}

function passesByItself(error: unknown): boolean {
  return (
    isInterruption(error) || isStoreFull(error) || hasCode(error, 'LOCK_LOST', 'LEASE_NOT_FOUND', 'CONDITION_FAILED')
  );
}
