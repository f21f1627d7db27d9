import type { VNode } from 'preact';
import type { Cluster, ClusterWarnings } from 'raftdb-client';
import { encryptionGroups } from '../../../../src/shared/protocol/encryption.js';
import type { PollState } from '../session/use-poll.js';

interface EncryptionProps {
  readonly cluster: Cluster;
  readonly survey: PollState<ClusterWarnings | null>;
}

/** Whether the members encrypt their stored data, in the words of `raftctl status`. */
export function Encryption({ cluster, survey: { data, error } }: EncryptionProps): VNode | null {
  const reports = error === undefined ? data?.storage : [];
  if (reports === undefined || cluster.members.length === 0) {
    return null;
  }
  return (
    <dl class="card encryption">
      <dt>Data at rest</dt>
      {encryptionGroups(cluster.members, reports).map(({ state, text }) => (
        <dd key={text} class={state === 'encrypted' ? 'dot good' : 'dot neutral'}>
          {text}
        </dd>
      ))}
    </dl>
  );
}
