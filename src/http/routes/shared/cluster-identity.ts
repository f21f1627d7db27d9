import { Injectable } from '@nestjs/common';
import { RaftService } from '../../../consensus/raft.service.js';
import { isSameCluster } from '../../../shared/rules/cluster-epoch.js';
import { Problem } from '../../index.js';
import type { ApiRequest, HeaderList } from '../../index.js';

const header = 'raftdb-cluster-id';

/** Revisions and fences start again in a cluster that was rebuilt. Its id lets clients tell it from the former one at the same address. */
@Injectable()
export class ClusterIdentity {
  constructor(private readonly raft: RaftService) {}

  /** For a response that hands out a revision or a fence. */
  headers(): HeaderList {
    return [header, this.raft.clusterId ?? ''];
  }

  /**
   * Refuses a request whose fence is from another cluster. Locks survive a quorum recovery, so the epoch does not count.
   *
   * @throws Problem LOCK_LOST, STARTING.
   */
  checkFence({ headers }: ApiRequest): void {
    const expected = headers[header];
    if (typeof expected !== 'string') {
      return;
    }
    const { clusterId } = this.raft;
    if (clusterId === null) {
      throw new Problem('STARTING', 'This node does not belong to a cluster yet. Retry on another node.');
    }
    if (!isSameCluster(clusterId, expected)) {
      const detail = 'The lock was granted by another cluster. Nothing was changed: stop the work.';
      throw new Problem('LOCK_LOST', detail, { members: { clusterId } });
    }
  }
}
