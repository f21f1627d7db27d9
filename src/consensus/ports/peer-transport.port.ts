import type { Configuration, InstanceId, NodeId } from '../../raft/index.js';
import type { PeerMessage } from './member-messages.js';

/** The identity of this node for its peers. `clusterId` is null until it is a member: it accepts no messages before. */
export interface LocalIdentity {
  readonly nodeId: NodeId;
  readonly instanceId: InstanceId;
  readonly clusterId: string | null;
}

/** A greeting that this node refused, or that named this node while it belongs to no cluster. */
export interface ForeignGreeting {
  readonly clusterId: string;
  readonly fromNodeId: NodeId;
  /** The instance that the sender expects under this node's id. */
  readonly expectedInstanceId: InstanceId | null;
}

/** Carries messages between nodes. Raft tolerates loss, duplication and reordering, so nothing is retried here. */
export abstract class PeerTransport {
  /** Sets the identity of this node. Called before everything else, and again when the node becomes a member. */
  abstract identify(identity: LocalIdentity): void;

  /** Sets the members and their addresses. Closes the connections to all other nodes. */
  abstract updatePeers(configuration: Configuration): void;

  /** Refuses peers whose programs cannot read this level of the replicated state, from now on. */
  abstract requireLevel(level: number): void;

  /**
   * Highest level that the program of a member can read, from its last greeting. Null if this instance is not
   * connected, unless its program was the reason why it was refused.
   */
  abstract readableLevel(nodeId: NodeId, instanceId: InstanceId): number | null;

  /** Whether a peer has dialled this very instance, which shows that its configuration lists it. */
  abstract isDialledBy(nodeId: NodeId): boolean;

  /** Whether a connection to a peer is open, in either direction. One is enough for both to send. */
  abstract isConnectedTo(nodeId: NodeId): boolean;

  /** Sends the message or drops it. Never blocks and never throws. */
  abstract send(message: PeerMessage): void;

  /** Sets the receiver of messages. It is called synchronously, in the order of arrival on each connection. */
  abstract onMessage(handler: (message: PeerMessage) => void): void;

  /** Sets the handler for each dial that a member's host refuses while no connection to that member is open, in either direction. */
  abstract onConnectionRefused(handler: (peerId: NodeId) => void): void;

  /** Sets the handler for peers that name this node while {@link LocalIdentity.clusterId} is null or another one. */
  abstract onForeignGreeting(handler: (greeting: ForeignGreeting) => void): void;

  /** Closes every connection; nothing is delivered afterwards. */
  abstract close(): Promise<void>;
}
