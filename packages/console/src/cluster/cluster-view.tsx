import type { ComponentChildren, VNode } from 'preact';
import type { Cluster, NodeStatus } from 'raftdb-client';
import { formatBytes, formatCount, formatDuration, formatTime, plural, unknown } from '../lib/format.js';
import { visibleText } from '../lib/visible-text.js';
import { DialogButton } from '../ui/dialog.js';
import { Facts, Meter } from '../ui/figures.js';
import { Icon } from '../ui/icon.js';
import { ErrorNotice } from '../ui/notice.js';
import { Alarms, LostNode } from './alarms.js';
import { BackupDialog, TransferDialog } from './dialogs.js';
import { Encryption } from './encryption.js';
import { quorumOf, successorsOf } from './health.js';
import { Members } from './members.js';
import { Plots } from './plots.js';
import type { Monitor } from './use-monitor.js';

export function ClusterView({ monitor }: { readonly monitor: Monitor }): VNode {
  const { health, timeline, status, survey } = monitor;
  const { data: cluster, isCurrent, error } = monitor.cluster;
  return (
    <>
      <section class={`verdict ${health.tone}`}>
        <Icon name={health.tone} />
        <div class="grow">
          <h1>{health.title}</h1>
          <p>{health.detail}</p>
        </div>
        {cluster && <Actions cluster={cluster} isCurrent={isCurrent} />}
      </section>
      {cluster && (
        <>
          {error ? <LostNode cluster={cluster} /> : <Alarms cluster={cluster} warnings={survey.data?.warnings ?? []} />}
          <div class={isCurrent ? 'stack' : 'stack outdated'}>
            <Tiles cluster={cluster} isCurrent={isCurrent} keys={timeline.data?.last.keys} />
            <Members cluster={cluster} isCurrent={isCurrent} />
            <Encryption cluster={cluster} survey={survey} />
            {isCurrent && (
              <ErrorNotice error={timeline.error ?? status.error}>Plots and events may be out of date.</ErrorNotice>
            )}
            {timeline.data && <Plots timeline={timeline.data} />}
            {status.data && <ServingNode status={status.data} cluster={cluster} />}
          </div>
        </>
      )}
    </>
  );
}

interface ClusterProps {
  readonly cluster: Cluster;
  readonly isCurrent: boolean;
}

function Actions({ cluster, isCurrent }: ClusterProps): VNode {
  const successors = isCurrent ? successorsOf(cluster) : [];
  return (
    <div class="row">
      <DialogButton
        disabled={successors.length === 0}
        dialog={(close) => <TransferDialog successors={successors} onClose={close} />}
      >
        <Icon name="transfer" />
        Transfer leadership
      </DialogButton>
      <DialogButton disabled={!isCurrent} dialog={(close) => <BackupDialog cluster={cluster} onClose={close} />}>
        <Icon name="download" />
        Download backup
      </DialogButton>
    </div>
  );
}

function Tiles({ cluster, isCurrent, keys }: ClusterProps & { readonly keys: number | undefined }): VNode {
  const { voters, quorum } = quorumOf(cluster);
  const { quota } = cluster;
  return (
    <dl class="tiles">
      <Tile name="Leader" value={isCurrent ? (cluster.leaderId ?? 'None') : unknown}>
        Term {formatCount(cluster.term)}
      </Tile>
      <Tile name="Failures tolerated" value={isCurrent ? formatCount(cluster.failuresTolerated) : unknown}>
        Quorum is {quorum} of {plural(voters, 'voter')}
      </Tile>
      <Tile name="Keys" value={formatCount(keys)}>
        Revision {formatCount(cluster.revision)}
      </Tile>
      <Tile name="Quota" value={`${Math.floor((100 * quota.usedBytes) / quota.limitBytes)} %`}>
        {formatBytes(quota.usedBytes)} of {formatBytes(quota.limitBytes)}
        <Meter part={quota.usedBytes / quota.limitBytes} />
      </Tile>
    </dl>
  );
}

function Tile({
  name,
  value,
  children,
}: {
  readonly name: string;
  readonly value: string;
  readonly children: ComponentChildren;
}): VNode {
  return (
    <div class="card tile">
      <dt>{name}</dt>
      <dd class="figure">{value}</dd>
      <dd class="muted">{children}</dd>
    </div>
  );
}

function ServingNode({ status, cluster }: { readonly status: NodeStatus; readonly cluster: Cluster }): VNode {
  const { node, storage, events } = status;
  const facts = {
    Version: status.version,
    'Feature level': cluster.level,
    Uptime: formatDuration(status.uptimeSeconds * 1000),
    Memory: formatBytes(status.memory.rssBytes),
    'Disk used': storage.usedBytes === null ? unknown : formatBytes(storage.usedBytes),
    'Disk free': storage.freeBytes === null ? unknown : formatBytes(storage.freeBytes),
    'Cluster ID': cluster.clusterId ?? unknown,
  };
  return (
    <section class="card padded stack">
      <h2>This node: {node.id}</h2>
      <Facts facts={facts} />
      <ol class="events" aria-label="Recent events" tabIndex={0}>
        {events.toReversed().map(({ time, text }) => (
          <li>
            <time class="muted" dateTime={time}>
              {formatTime(time)}
            </time>
            <span>{visibleText(text)}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}
