import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { ReadBarrier } from './read-barrier.js';

const noRoom = new Problem(
  'OVERLOADED',
  'The store has not reached min-revision, and too many large batches wait for a revision. Retry, or send smaller batches.',
);

/** Keeps large requests that wait for a future revision from filling `--http-request-bytes-max`, which other requests need. */
@Injectable()
export class RevisionWaits {
  private leftBytes: number;

  constructor(
    private readonly raft: RaftService,
    private readonly barrier: ReadBarrier,
    @Inject(SETTINGS) settings: Settings,
  ) {
    this.leftBytes = settings.httpRequestBytesMax / 4;
  }

  /** Resolves once this node has the revision. @throws Problem OVERLOADED, ConsensusError. */
  async wait(context: RequestContext, { minRevision, bytes }: Record<'minRevision' | 'bytes', number>): Promise<void> {
    if (bytes > this.leftBytes) {
      // A node that only lags needs no room.
      if (this.raft.status().revision < minRevision) {
        await this.barrier.catchUp(context.deadline);
      }
      if (this.raft.status().revision < minRevision) {
        throw noRoom;
      }
      return;
    }
    this.leftBytes -= bytes;
    try {
      await this.barrier.wait(context, { consistency: 'stale', minRevision });
    } finally {
      this.leftBytes += bytes;
    }
  }
}
