import type { MemberMessage } from '../ports/member-messages.js';
import type { Envelope, RaftCore } from '../../raft/index.js';
import type { LoopEffects } from '../contract/loop-effects.js';

/** A message without the fields that the messenger adds. */
type Outgoing<T extends MemberMessage> = T extends MemberMessage ? Omit<T, 'from' | 'fromInstance' | 'term'> : never;

/** Sends the messages that are not part of Raft, and checks the senders of received ones. */
export class MemberMessenger {
  constructor(
    private readonly core: Pick<RaftCore, 'state'>,
    private readonly effects: Pick<LoopEffects, 'send'>,
  ) {}

  /** Sends a message in the current term of this node. */
  send(message: Outgoing<MemberMessage>): void {
    const { currentTerm: term, config } = this.core.state;
    this.effects.send({ ...message, from: config.nodeId, fromInstance: config.instanceId, term });
  }

  /** Whether the sender leads the current term. */
  isFromLeader({ from, term }: Pick<Envelope, 'from' | 'term'>): boolean {
    const { currentTerm, leaderId } = this.core.state;
    return term === currentTerm && from === leaderId;
  }

  /** Whether this node leads the term of the message, and the sender is a member on the data directory that was admitted. */
  isToLeader({ from, fromInstance, term }: Envelope): boolean {
    const { isLeader, currentTerm, configuration } = this.core.state;
    return isLeader && term === currentTerm && configuration.knows(from, fromInstance);
  }
}
