import { Injectable } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { LeaderRouting, LevelGate, Problem } from '../../http/index.js';
import type { ApiRequest } from '../../http/index.js';
import { revisionGone } from '../../http/routes/shared/read-options.js';
import { historyLevel, KeyValueStore, leaseLevel } from '../../state-machine/index.js';
import type { Begin } from './hub/hub.js';
import type { WatchOptions } from '../../http/routes/watch/watch-options.js';

/** A place in the history that no store has: the reader is told that its own is gone. */
const nowhere = -1;

/** Finds out where a reader begins. */
@Injectable()
export class WatchBegin {
  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly levelGate: LevelGate,
  ) {}

  /** Resolves once this node is not behind the place. @throws Problem, ConsensusError. */
  async find(request: ApiRequest, { cursor, isInitial, isEventSource, lock }: WatchOptions): Promise<Begin> {
    const deadline = this.routing.deadlineOf(request);
    await this.levelGate.require(lock === null ? historyLevel : leaseLevel, deadline);
    await this.routing.startReadHere(request, deadline);
    if (cursor !== null && cursor > this.store.revision()) {
      // Only the leader knows whether there is such a revision.
      await this.raft.read('consistent', deadline);
    }
    const revision = this.store.revision();
    if (cursor === null) {
      return { revision, withPresent: isInitial };
    }
    if (cursor <= revision && cursor >= this.store.oldestRevision) {
      return { revision: cursor, withPresent: false };
    }
    if (isEventSource) {
      return { revision: nowhere, withPresent: false };
    }
    if (cursor > revision) {
      const detail = `The store has revision ${revision} only. Read the keys anew, and go on from the revision of that answer.`;
      throw new Problem('INVALID_PARAMETER', detail);
    }
    throw this.gone();
  }

  /** The refusal of a place that the history does not reach back to. */
  gone(): Problem {
    return revisionGone(this.store, 'Read the keys anew, and go on from the revision of that answer.');
  }
}
