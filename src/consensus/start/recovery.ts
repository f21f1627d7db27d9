import type { LogWrite } from '../../ports/log-store.port.js';
import { Configuration, encodeConfiguration, RaftLog, unknownInstance } from '../../raft/index.js';
import type { Entry, Member, NodeId } from '../../raft/index.js';
import { RescueRefusedError } from '../callers/consensus.errors.js';
import type { LoadedState } from './load-state.js';

/** A member after a rescue; its peer address stays what it was. */
export interface Kept {
  readonly id: NodeId;
  readonly httpAddr: string;
}

/** What makes a member whose cluster has lost its majority the only voter of a new epoch. */
export interface Recovery {
  readonly write: LogWrite;
  readonly configuration: Configuration;
  /** Entries that the log holds and that were not known to be committed: all of them are kept. */
  readonly uncommittedCount: number;
}

/**
 * Appends an entry with the new members, in a new term, and commands behind it. All entries of the survivor are kept, since any of them may have been acknowledged.
 *
 * The first of `keep` is the survivor; the others are learners until a node with an empty disk joins under their id. No later change of the
 * members needs the lost majority.
 *
 * @param commands - The first commands of the new epoch.
 * @throws RescueRefusedError if the data are not a member's, or `keep` has a member that they do not know.
 */
export function planRecovery(
  { identity, durable }: LoadedState,
  keep: readonly [Kept, ...Kept[]],
  commands: readonly Uint8Array[],
): Recovery {
  const { hardState, snapshot } = durable;
  // As a start reads them: a log that lacks the position of the snapshot is dropped.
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
    uncommittedCount: lastIndex - commitIndex,
  };
}

function survivor(member: Member, { httpAddr }: Kept): Member {
  return { ...member, httpAddr, role: 'voter', promote: true };
}

/** Its former data belong to the previous epoch: the id stands for a new instance. */
function awaited(member: Member, { httpAddr }: Kept): Member {
  const promote = member.role === 'voter' || member.promote;
  return { ...member, httpAddr, instanceId: unknownInstance, role: 'learner', promote };
}
