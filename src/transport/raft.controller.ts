import { Controller } from '@nestjs/common';
import { EventPattern } from '@nestjs/microservices';
import type { PeerMessage, PeerMessageType } from '../consensus/ports/member-messages.js';
import { PeerServer } from './links/peer-server.js';
import { TcpPeerTransport } from './tcp-peer-transport.js';

/**
 * Receives the RPCs of peers, and passes them to the Raft loop. Responses are events too: Raft repeats whatever is lost,
 * so no sender waits for one.
 *
 * {@link PeerServer} calls these methods directly, so guards, pipes, interceptors and filters do not apply (ADR 14).
 */
@Controller()
export class RaftController {
  constructor(
    private readonly transport: TcpPeerTransport,
    server: PeerServer,
  ) {
    server.routeTo(this);
  }

  /** Votes and pre-votes (Raft paper §5.2), and the request to campaign at once (Ongaro 2014 §3.10). See `raft/election/`. */
  @EventPattern<PeerMessageType[]>(['requestVote', 'requestVoteResponse', 'timeoutNow'])
  requestVote(message: PeerMessage): void {
    this.transport.deliver(message);
  }

  /** Log replication and heartbeats (Raft paper §5.3). See `raft/replication/`. */
  @EventPattern<PeerMessageType[]>(['appendEntries', 'appendEntriesResponse', 'heartbeat', 'heartbeatResponse'])
  appendEntries(message: PeerMessage): void {
    this.transport.deliver(message);
  }

  /** Catching up from a snapshot (Raft paper §7). */
  @EventPattern<PeerMessageType[]>(['installSnapshot', 'installSnapshotResponse'])
  installSnapshot(message: PeerMessage): void {
    this.transport.deliver(message);
  }

  /** The writes, reads and watches that a follower passes to the leader for its clients. */
  @EventPattern<PeerMessageType[]>([
    'propose',
    'proposeResponse',
    'readIndexRequest',
    'readIndexResponse',
    'watchCommits',
  ])
  forward(message: PeerMessage): void {
    this.transport.deliver(message);
  }

  /** Changes of the members or the leader, the progress of the members, and their turns to scrub. */
  @EventPattern<PeerMessageType[]>([
    'changeMembership',
    'leadershipTransferRequest',
    'progressRequest',
    'progressResponse',
    'scrubRequest',
    'scrubResponse',
  ])
  manageMembers(message: PeerMessage): void {
    this.transport.deliver(message);
  }

  /** The comparison of the replicas (ADR 6). See `consensus/comparison/`. */
  @EventPattern<PeerMessageType[]>(['compareState', 'compareStateResponse', 'stateDiverged'])
  compareState(message: PeerMessage): void {
    this.transport.deliver(message);
  }
}
