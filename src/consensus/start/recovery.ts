import type { LogWrite } from '../ports/log-store.port.js';
import { Configuration, encodeConfiguration, RaftLog, unknownInstance } from '../../raft/index.js';
import type { Entry, Member, NodeId } from '../../raft/index.js';
import { RescueRefusedError } from '../callers/consensus.errors.js';
import type { LoadedState } from './load-state.js';

/** A member that recovery retains. Its peer address is unchanged. */
export interface Kept {
  readonly id: NodeId;
  readonly httpAddr: string;
}

/** The plan for recovery from quorum loss: it makes one surviving member the only voter of a new epoch. */
export interface Recovery {
  readonly write: LogWrite;
  readonly configuration: Configuration;
  /** The members of the former epoch, without the survivor. */
  readonly others: readonly Member[];
  /** Number of entries in the log that were not known to be committed. All of them are kept. */
  readonly uncommittedCount: number;
}

/**
 * Plans a write that appends, in a new term, an entry with the new configuration, followed by `commands`. All entries
 * of the survivor are kept, since any of them may have been acknowledged.
 *
 * The first member of `keep` is the survivor; the others are learners until a node with an empty disk joins under their
 * id. No later membership change requires the lost majority.
 *
 * @param commands - The first commands of the new epoch.
 * @throws RescueRefusedError if the data does not belong to a member, or if `keep` names a node that is not a member.
 */
export function planRecovery(
  { identity, durable }: LoadedState,
  keep: readonly [Kept, ...Kept[]],
  commands: readonly Uint8Array[],
): Recovery {
  const { hardState, snapshot } = durable;
  // Load the log as at startup: it is discarded if it does not connect to the snapshot.
  const log = new RaftLog(snapshot, durable.entries);
  const before = log.configuration;
  const [self] = keep;
  if (!before.knows(self.id, identity.instanceId)) {
    throw new RescueRefusedError(`the data of ${self.id} are not those of a member: choose another survivor`);
  }
  const members = keep.map((kept) => {
    const member = before.member(kept.id);
    if (member === undefined) {
      const known = before.members.map(({ id }) => id).join(', ');
      throw new RescueRefusedError(`${kept.id} is not a member (${known} are): leave it out and let it join later`);
    }
    return kept.id === self.id ? survivor(member, kept) : awaited(member, kept);
  });
  const configuration = new Configuration(members);
  const { lastIndex } = log;
  const term = Math.max(hardState.currentTerm, log.lastTerm) + 1;
  const commitIndex = Math.max(hardState.commitIndex, log.snapshotIndex);
  const timeMs = log.entry(lastIndex)?.timeMs ?? snapshot?.lastIncludedTimeMs ?? 0;
  const entries: Entry[] = [
    {
      index: lastIndex + 1,
      term,
      kind: 'configuration',
      timeMs,
      proposal: null,
      data: encodeConfiguration(configuration),
    },
    ...commands.map((data, n): Entry => ({
      index: lastIndex + 2 + n,
      term,
      kind: 'command',
      timeMs,
      proposal: null,
      data,
    })),
  ];
  const { reset } = log.takeUnwritten();
  return {
    write: { reset, entries, hardState: { currentTerm: term, votedFor: null, commitIndex } },
    configuration,
    others: before.members.filter(({ id }) => id !== self.id),
    uncommittedCount: lastIndex - commitIndex,
  };
}

function survivor(member: Member, { httpAddr }: Kept): Member {
  return { ...member, httpAddr, role: 'voter', promote: true };
}

/** The member's old data belongs to the previous epoch, so its id is reserved for a new instance. */
function awaited(member: Member, { httpAddr }: Kept): Member {
  const promote = member.role === 'voter' || member.promote;
  return { ...member, httpAddr, instanceId: unknownInstance, role: 'learner', promote };
}
