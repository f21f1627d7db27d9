import { createHash, randomBytes } from 'node:crypto';
import type { LogWrite } from '../ports/log-store.port.js';
import { Configuration, encodeConfiguration } from '../../raft/index.js';
import type { DurableState, Entry, HardState } from '../../raft/index.js';

/** Bytes of a cluster id, which is written in hexadecimal digits. */
const clusterIdBytes = 16;

/** Log position of the bootstrap entry. The first election starts the next term. */
export const bootstrapPosition = { index: 1, term: 1 } as const;

/** The hard state that is stored with the bootstrap entry. It marks that entry as committed. */
export const bootstrapHardState: HardState = {
  currentTerm: bootstrapPosition.term,
  votedFor: null,
  commitIndex: bootstrapPosition.index,
};

/** An id that no other cluster has. */
export function newClusterId(): string {
  return randomBytes(clusterIdBytes).toString('hex');
}

/** A node that bootstraps a cluster, alone or with others. */
export interface InitialMember {
  readonly id: string;
  readonly instanceId: string;
  readonly httpAddr: string;
  readonly raftAddr: string;
}

/** The members of a new cluster: all of them voters. */
export function bootstrapMembers(members: readonly InitialMember[]): Configuration {
  return new Configuration(members.map((member) => ({ ...member, role: 'voter', promote: true })));
}

/** The id of the cluster that these members bootstrap: a hash of their node and instance ids, equal on all of them. */
export function bootstrapClusterId(members: readonly Pick<InitialMember, 'id' | 'instanceId'>[]): string {
  const names = members.map(({ id, instanceId }) => `${id} ${instanceId}`).sort();
  return createHash('sha256')
    .update(names.join('\n'))
    .digest('hex')
    .slice(0, 2 * clusterIdBytes);
}

/**
 * The write that bootstraps a cluster from empty nodes: a committed first entry that lists them as voters.
 *
 * All later members are added by configuration changes, so that every log begins with the same entry.
 *
 * @param commands - Follow it in the same term. They are committed only by the first leader, since another founder may lack them.
 */
export function bootstrapWrite(members: readonly InitialMember[], commands: readonly Uint8Array[] = []): LogWrite {
  const data = encodeConfiguration(bootstrapMembers(members));
  return {
    reset: null,
    entries: [{ ...bootstrapPosition, kind: 'configuration', timeMs: 0, proposal: null, data }, ...entriesOf(commands)],
    hardState: bootstrapHardState,
  };
}

/**
 * The first entries to append to restored data on which no node has run yet; empty for any other data.
 *
 * Only a restore writes a snapshot in the bootstrap term. That term has no leader, and no other member exists yet, so
 * these entries cannot conflict with any others.
 */
export function entriesAfterRestore(
  { hardState, snapshot, entries }: DurableState,
  commands: readonly Uint8Array[],
): readonly Entry[] {
  const { index, term } = bootstrapPosition;
  const isUnused = snapshot?.lastIncludedIndex === index && hardState.currentTerm === term && entries.length === 0;
  return isUnused ? entriesOf(commands) : [];
}

/** The entries behind the bootstrap position, in its term. */
function entriesOf(commands: readonly Uint8Array[]): Entry[] {
  const { index, term } = bootstrapPosition;
  return commands.map((data, offset) => ({
    index: index + 1 + offset,
    term,
    kind: 'command',
    timeMs: 0,
    proposal: null,
    data,
  }));
}
