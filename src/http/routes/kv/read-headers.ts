import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { RaftService } from '../../../consensus/raft.service.js';
import type { Freshness } from '../../../services/gateway/read-barrier.js';
import type { HeaderList } from '../../index.js';

/** Says in headers which state a read saw. */
@Injectable()
export class ReadHeaders {
  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** A stale read lacks those that the node does not know. */
  of({ consistency }: Freshness, revision: number): HeaderList {
    const headers = [
      'raftdb-consistency',
      consistency,
      'raftdb-revision',
      String(revision),
      'raftdb-served-by',
      this.settings.id,
    ];
    if (consistency === 'stale') {
      const { lastContactMs, leaderId } = this.raft;
      if (lastContactMs !== null) {
        headers.push('raftdb-last-contact-ms', String(Math.round(lastContactMs)));
      }
      if (leaderId !== null) {
        headers.push('raftdb-known-leader', leaderId);
      }
    }
    return headers;
  }
}
