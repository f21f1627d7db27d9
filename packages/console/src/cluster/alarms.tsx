import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Cluster, ClusterWarnings, Recovery } from 'raftdb-client';
import { formatTime, sentence } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Notice } from '../ui/notice.js';
import type { Tone } from '../ui/notice.js';

interface Guidance {
  readonly tone: Tone;
  readonly title: string;
  /** Missing where the alarm's own text has it. */
  readonly remedy?: string;
}

const guidance: Readonly<Record<string, Guidance>> = {
  MEMBER_MISSING: {
    tone: 'warning',
    title: 'A member is missing',
    remedy:
      'Check its process, machine and network, and start it again. If its data are lost, follow "Which recovery" in docs/guides/incidents.md.',
  },
  QUORUM_LOST: {
    tone: 'critical',
    title: 'A majority of the voters is missing',
    remedy: 'Start the missing members or repair DNS or the network. The cluster then resumes without losing data.',
  },
  NO_LEADER: {
    tone: 'critical',
    title: 'No leader can be elected',
    remedy: 'Check that the members reach each other on their Raft ports, and that their disks accept writes.',
  },
  STATE_DIVERGED: {
    tone: 'critical',
    title: 'Members hold different data',
    remedy: 'Keep a copy of every data directory, and follow "Members differ" in docs/operations/troubleshooting.md.',
  },
  STORE_NEARLY_FULL: { tone: 'warning', title: 'The store is nearly full' },
  DISK_FULL: { tone: 'critical', title: 'A disk is full' },
  LOG_FULL: { tone: 'critical', title: 'The log is full' },
};

export function Alarms({
  cluster,
  warnings,
}: { readonly cluster: Cluster } & Pick<ClusterWarnings, 'warnings'>): VNode {
  return (
    <>
      {cluster.alarms.map(({ code, detail }) => {
        const { tone, title, remedy }: Guidance = guidance[code] ?? { tone: 'warning', title: code };
        return (
          <Notice tone={tone} title={title}>
            <p>{sentence(detail)}</p>
            {remedy && (
              <p>
                <strong>What to do:</strong> {remedy}
              </p>
            )}
            {code === 'QUORUM_LOST' && <RecoveryAdvice />}
          </Notice>
        );
      })}
      {warnings.map(({ member, detail }) => (
        <Notice tone="warning" title={`${member} needs attention`}>
          {sentence(detail)}
        </Notice>
      ))}
      {cluster.changes.map(({ id, detail }) => (
        <Notice tone="neutral" title="A membership change is in progress">
          {sentence(id === null ? detail : `${id}: ${detail}`)}
        </Notice>
      ))}
    </>
  );
}

function RecoveryAdvice(): VNode | null {
  const { client } = useSession();
  const { data } = usePoll((signal) => client.request<Recovery>('GET', '/cluster/recovery', { signal }), [], 10_000);
  return data?.isQuorumLost ? (
    <details>
      <summary>If they cannot be brought back</summary>
      {sentence(data.advice)}
    </details>
  ) : null;
}

/** The page can only talk to the node that served it, so it points to the consoles of the others. */
export function LostNode({ cluster: { nodeId, members } }: { readonly cluster: Cluster }): VNode {
  const [sinceMs] = useState(Date.now());
  const others = members.filter(({ id }) => id !== nodeId);
  return (
    <Notice tone="neutral" title={`This is the last report of ${nodeId}, from before ${formatTime(sinceMs)}`}>
      <p class="row">
        The console keeps trying. {others.length > 0 && 'The other members may still be running:'}
        {others.map(({ id, httpAddr }) => (
          <a key={id} href={`${/^https?:\/\//.test(httpAddr) ? '' : '//'}${httpAddr}/ui/`} rel="noreferrer">
            {id}
          </a>
        ))}
      </p>
    </Notice>
  );
}
