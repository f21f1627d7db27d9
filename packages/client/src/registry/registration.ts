import { durationMs } from '../duration.js';
import { hasCode } from '../errors.js';
import type { BackgroundLoop, BackgroundStatus, ErrorOptions, LoopOption } from '../lifetime/background-loop.js';
import type { Lifecycle } from '../lifetime/lifecycle.js';
import type { Scope } from '../lifetime/scope.js';
import type { HeldLease } from '../locking/held-lease.js';
import type { Reader } from '../reader.js';
import type { CallOptions } from '../requests/call.js';
import { isInterruption, isStoreFull } from '../requests/verdict.js';

export interface RegisterOptions extends CallOptions, ErrorOptions, LoopOption {
  /** Unique among the instances of the service, such as the name of a pod. Default: a random one. */
  readonly id?: string | undefined;
  /** How long the instance stays listed after this program has died. Default: `10s`. */
  readonly ttl?: string | undefined;
}

interface Listing extends RegisterOptions {
  readonly store: Pick<Reader, 'put' | 'getItem'> & { lease(ttl: string, options: CallOptions): Promise<HeldLease> };
  /** The folder of the service. */
  readonly prefix: string;
  readonly id: string;
  readonly ttl: string;
  readonly value: unknown;
}

/** After this part of its `ttl`, an instance checks that nobody has deleted its key. */
const checkPart = 1 / 3;

/** An instance that this client keeps listed. */
export class Registration {
  readonly id: string;
  readonly key: string;
  private readonly scope: Scope;
  private readonly loop: BackgroundLoop;
  private lease: HeldLease | null = null;
  /** The lease with which the key was last written. The store may still have it after this client has counted it as lost. */
  private listedLease: HeldLease | null = null;
  private ended: Promise<unknown> = Promise.resolve();

  private constructor(
    lifecycle: Lifecycle,
    private readonly listing: Listing,
  ) {
    const { prefix, id, signal, loop, onError } = listing;
    this.id = id;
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
      const run = async (): Promise<void> => {
        await registration.keepListed(checkMs, resolve.bind(null, registration)).catch(reject);
        registration.scope.end();
        await registration.revoke();
      };
      registration.ended = Promise.allSettled([lifecycle.run(undefined, run)]);
    });
  }

  /** `retrying` while the instance may be missing from the list. */
  get status(): BackgroundStatus {
    return this.loop.status;
  }

  /** Removes the instance for good. @throws RaftdbError if the store does not confirm that. The instance then expires after its `ttl`. */
  async deregister(): Promise<void> {
    this.scope.end();
    await Promise.all([this.revoke(), this.ended]);
  }

  private async revoke(): Promise<void> {
    await Promise.all([this.lease?.revoke(), this.listedLease?.revoke()]);
  }

  /** @throws The reason of the scope, or the error of the first attempt. */
  private async keepListed(checkMs: number, onListed: () => void): Promise<never> {
    const { scope, loop } = this;
    for (;;) {
      try {
        const lease = await this.list();
        loop.succeed();
        onListed();
        await scope.sleep(checkMs, lease.signal);
      } catch (error) {
        if (this.listedLease === null && this.listing.loop === undefined) {
          throw error;
        }
        if (hasCode(error, 'LEASE_NOT_FOUND')) {
          this.lease?.lose(error);
        }
        const passes =
          isInterruption(error) ||
          isStoreFull(error) ||
          hasCode(error, 'LOCK_LOST', 'LEASE_NOT_FOUND', 'CONDITION_FAILED');
        await loop.recover(error, scope, { isFinal: !passes });
      }
    }
  }

  /** Replaces a lost lease, and writes the key unless it is listed. After the first time, a key of another lease belongs to a successor. */
  private async list(): Promise<HeldLease> {
    const { store, ttl, value, timeoutMs } = this.listing;
    const limits = { signal: this.scope.signal, timeoutMs };
    if (this.lease === null || this.lease.signal.aborted) {
      this.lease = await store.lease(ttl, limits);
    }
    const { lease, listedLease, key } = this;
    const item = listedLease === null ? undefined : await store.getItem(key, limits);
    if (item === undefined || (item.lease === listedLease?.id && lease !== listedLease)) {
      const ifRevision = listedLease === null ? undefined : (item?.modRevision ?? 0);
      await store.put(key, value, { lease: lease.id, ifRevision, ...limits });
      this.listedLease = lease;
    } else if (item.lease === lease.id) {
      // A write with an unknown outcome has taken effect.
      this.listedLease = lease;
    }
    return lease;
  }
}
