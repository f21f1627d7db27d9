import { createHash, randomBytes } from 'node:crypto';
import type { LogWrite } from '../../ports/log-store.port.js';
import { Configuration, encodeConfiguration } from '../../raft/index.js';
import type { DurableState, Entry, HardState } from '../../raft/index.js';

/** Bytes of a cluster id, which is written in hexadecimal digits. */
const clusterIdBytes = 16;

/** The place of the founding entry; the founder's first election begins the next term. */
export const bootstrapPosition = { index: 1, term: 1 } as const;

/** What is durable together with it: it is committed. */
export const bootstrapHardState: HardState = {
  currentTerm: bootstrapPosition.term,
  votedFor: null,
  commitIndex: bootstrapPosition.index,
};

/** An id that no other cluster has. */
export function newClusterId(): string {
  return randomBytes(clusterIdBytes).toString('hex');
}

/** A node that founds, alone or with others. */
export interface InitialMember {
  readonly id: string;
  readonly instanceId: string;
  readonly httpAddr: string;
  readonly raftAddr: string;
}

/** The members of a new cluster: all of them voters. */
export function bootstrapMembers(founders: readonly InitialMember[]): Configuration {
  return new Configuration(founders.map((founder) => ({ ...founder, role: 'voter', promote: true })));
}

/** The name of the cluster that these found: a hash of their ids and instances, the same on each of them. */
export function bootstrapClusterId(founders: readonly Pick<InitialMember, 'id' | 'instanceId'>[]): string {
  const names = founders.map(({ id, instanceId }) => `${id} ${instanceId}`).sort();
  return createHash('sha256')
    .update(names.join('\n'))
    .digest('hex')
    .slice(0, 2 * clusterIdBytes);
}

/**
 * What makes empty nodes a cluster: a first entry that names them as its voters, committed.
 *
 * All later members come in by changes of this configuration, so that every log begins with the same entry.
 */
export function bootstrapWrite(founders: readonly InitialMember[]): LogWrite {
  const data = encodeConfiguration(bootstrapMembers(founders));
  return {
    reset: null,
    entries: [{ ...bootstrapPosition, kind: 'configuration', timeMs: 0, proposal: null, data }],
    hardState: bootstrapHardState,
  };
}

/**
 * The first entries of restored data that has never run; none for any other data.
 *
 * Only a restore writes a snapshot in the founding term. That term has no leader, and no other member exists yet, so these entries
 * conflict with none.
 */
export function entriesAfterRestore(
  { hardState, snapshot, entries }: DurableState,
  commands: readonly Uint8Array[],
): readonly Entry[] {
  const { index, term } = bootstrapPosition;
  const isUnused = snapshot?.lastIncludedIndex === index && hardState.currentTerm === term && entries.length === 0;
  return isUnused
    ? commands.map((data, offset) => ({
        index: index + 1 + offset,
        term,
        kind: 'command',
        timeMs: 0,
        proposal: null,
        data,
      }))
    : [];
}
