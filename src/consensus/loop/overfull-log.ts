import type { PeerMessage } from '../ports/member-messages.js';
import { logLimits } from '../../raft/index.js';
import type { RaftCore } from '../../raft/index.js';

/**
 * Pauses replication to a follower until a snapshot has shortened its log. Only the leader's own log limits writes, and it may be
 * larger or be compacted sooner. To Raft, the filtered messages are lost ones.
 */
export class OverfullLog {
  constructor(
    private readonly core: RaftCore,
    private readonly logBytesMax: number,
  ) {}

  /** Whether an incoming message has entries for which there is no room. */
  ignores(message: PeerMessage): boolean {
    return message.type === 'appendEntries' && message.entries.length > 0 && this.isOverfull;
  }

  /**
   * Whether an outgoing message acknowledges an empty probe and can commit nothing. It would only make the leader send all ignored
   * entries again. Without it, the leader probes with each heartbeat until there is room, or sends its snapshot.
   */
  withholds(message: PeerMessage): boolean {
    return (
      message.type === 'appendEntriesResponse' &&
      message.success &&
      message.matchIndex === message.prevLogIndex &&
      message.matchIndex <= this.core.state.commitIndex &&
      this.isOverfull
    );
  }

  private get isOverfull(): boolean {
    const { log, commitIndex } = this.core.state;
    return log.bytes > this.logBytesMax * logLimits.revocation && commitIndex > log.snapshotIndex;
  }
}
