import { Injectable } from '@nestjs/common';
import type { NodeId } from '../../raft/index.js';
import type { LinkFault, RefusalReason } from '../wire/link-fault.js';

/** State of the connection to one peer. */
export interface PeerState {
  readonly state: 'dialling' | 'up' | 'down';
  /** Why it is down; null if it is up or was not tried yet. */
  readonly reason: string | null;
  /** Dials that failed since it was last up. */
  readonly failedDials: number;
}

/** Why a message was not sent. */
export type DropReason = 'outboxFull' | 'stale' | 'tooLong' | 'noRoute' | 'closed';

/** Counts since the start of the process, for the metrics. */
@Injectable()
export class PeerStats {
  framesSent = 0;
  framesReceived = 0;
  /** Headers included, greetings and probes not. */
  bytesSent = 0;
  bytesReceived = 0;
  /** Connections that were dialled by others and are open, greeted or not. */
  connectionsOpen = 0;
  /** Messages that were not sent. */
  readonly dropped = new Map<DropReason, number>();
  /** Connections that this node refused: over their greeting, or `tooMany` because there were `peerConnectionsMax`. */
  readonly refused = new Map<RefusalReason | 'tooMany', number>();
  /** Connections that this node closed because of what arrived, or did not arrive, on them. */
  readonly faults = new Map<LinkFault, number>();
  /** By node id: the members that this node dials. */
  readonly peers = new Map<NodeId, PeerState>();

  countDropped(reason: DropReason, messages = 1): void {
    this.dropped.set(reason, (this.dropped.get(reason) ?? 0) + messages);
  }

  countRefused(reason: RefusalReason | 'tooMany'): void {
    this.refused.set(reason, (this.refused.get(reason) ?? 0) + 1);
  }

  countFault(fault: LinkFault): void {
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
  }
}
