import type { VNode } from 'preact';
import type { Cluster, MemberState } from 'raftdb-client';
import { formatDuration, plural, unknown } from '../lib/format.js';
import { Table } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';

const roles = { leader: 'Leader', follower: 'Follower', learner: 'Learner' } as const;

export function Members({ cluster, isCurrent }: { readonly cluster: Cluster; readonly isCurrent: boolean }): VNode {
  // Without a leader, only the alarms say who is missing.
  const missing = cluster.alarms.flatMap(({ code, members }) =>
    code === 'QUORUM_LOST' || code === 'MEMBER_MISSING' ? members : [],
  );
  const rows = cluster.members
    .map((member): MemberState =>
      isCurrent
        ? { ...member, healthy: member.healthy ?? (missing.includes(member.id) ? false : null) }
        : { ...member, healthy: null, lagEntries: null, lastContactMs: null },
    )
    .sort((one, other) => one.id.localeCompare(other.id));
  return (
    <section class="card">
      <Table
        label="Members"
        rows={rows}
        keyOf={({ id }) => id}
        columns={{
          Member: ({ id }) => (
            <>
              <strong>{id}</strong> {id === cluster.nodeId && <span class="muted">this node</span>}
            </>
          ),
          Role: ({ role }) => <span class={role === 'leader' ? 'badge accent' : 'badge neutral'}>{roles[role]}</span>,
          Status: ({ id, healthy }) => <Status healthy={healthy} isServing={isCurrent && id === cluster.nodeId} />,
          // A new leader counts its whole log as the lag of a member that it has not heard from.
          Lag: ({ lagEntries, lastContactMs }) =>
            lagEntries === null || lastContactMs === null ? unknown : plural(lagEntries, 'entry', 'entries'),
          'Last contact': ({ role, lastContactMs }) =>
            role === 'leader' || lastContactMs === null ? unknown : `${formatDuration(lastContactMs)} ago`,
          Address: ({ httpAddr }) => <UserText text={httpAddr} />,
        }}
      />
    </section>
  );
}

function Status({ healthy, isServing }: { readonly healthy: boolean | null; readonly isServing: boolean }): VNode {
  if (healthy === null) {
    return <span class="dot neutral">{isServing ? 'Running' : 'Unknown'}</span>;
  }
  return healthy ? <span class="dot good">Healthy</span> : <span class="dot critical">Unreachable</span>;
}
