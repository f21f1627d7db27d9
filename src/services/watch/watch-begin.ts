import { Injectable } from '@nestjs/common';
import { KeyValueStore } from '../../state-machine/index.js';
import type { Horizon } from '../../state-machine/index.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { linearizable, ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { revisionGone } from '../gateway/refusals.js';
import type { Begin } from './hub/hub.js';
import { normalized, scopeOf } from './hub/subscription.js';
import type { Subscription } from './hub/subscription.js';

/** A place in the history that no store has: the reader is told that its own is gone. */
const nowhere = -1;

/** What a client wants to watch, and from where. */
export interface WatchRequest {
  readonly subscription: Subscription;
  /** The lock whose holder is followed, instead of keys; null: none. */
  readonly lock: string | null;
  /** The changes begin after this revision; null: now. */
  readonly cursor: number | null;
  /** Whether the keys as of that revision come first. */
  readonly isInitial: boolean;
  readonly freshness: Freshness;
  /** Whether a cursor outside the history gets the event `gone` instead of an error. */
  readonly isGoneAnEvent: boolean;
}

/** Finds out where a reader begins. */
@Injectable()
export class WatchBegin {
  constructor(
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
  ) {}

  /** Resolves once this node is not behind the place. @throws Problem, ConsensusError. */
  async reach(context: RequestContext, { cursor, freshness }: WatchRequest): Promise<void> {
    await this.barrier.wait(context, freshness);
    if (cursor !== null && cursor > this.store.revision()) {
      // Only the leader knows whether there is such a revision.
      await this.barrier.wait(context, linearizable);
    }
  }

  /** Call it after {@link reach} and the check of permissions, because a refusal can name a key. @throws Problem. */
  find({ subscription, cursor, isInitial, isGoneAnEvent }: WatchRequest): Begin {
    const revision = this.store.revision();
    if (cursor === null) {
      return { revision, withPresent: isInitial };
    }
    if (cursor <= revision && this.horizonAfter(cursor, subscription) === null) {
      return { revision: cursor, withPresent: isInitial };
    }
    if (isGoneAnEvent) {
      return { revision: nowhere, withPresent: false };
    }
    if (cursor > revision) {
      const detail = `The store is only at revision ${revision}. Read the keys again, and resume from the revision of that response.`;
      throw new Problem('INVALID_PARAMETER', detail);
    }
    throw this.gone(subscription);
  }

  /** The refusal of a place that the history of the watched keys does not reach back to. */
  gone(subscription: Subscription): Problem {
    const advice = 'Read the keys again, and resume from the revision of that response.';
    return revisionGone(this.store.revision(), this.horizonAfter(0, subscription) ?? { oldest: 0 }, advice);
  }

  private horizonAfter(revision: number, subscription: Subscription): Horizon | null {
    return this.store.read().keyspace.horizonAfter(revision, scopeOf(normalized(subscription)));
  }
}
