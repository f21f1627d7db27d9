import type { Command } from 'commander';
import type {
  BootstrapReport,
  Cluster,
  MemberProtection,
  NodeStatus,
  Recovery,
  Warning,
} from '../../../../src/shared/protocol/cluster.js';
import { encryptionGroups } from '../../../../src/shared/protocol/encryption.js';
import { sizeText } from '../../../../src/shared/lib/size-text.js';
import { levelMin } from '../../../../src/shared/rules/minimum-level.js';
import { durationMs } from '../../../client/src/duration.js';
import { clusterWarnings, warningLine } from '../cluster-warnings.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { exitCodes } from '../exit-codes.js';
import { statusHelp } from '../help/status.js';
import { nodeCondition, storageFailure } from '../node-condition.js';
import { openClusterWarning } from '../auth-status.js';
import { counted } from '../output/output.js';
import type { Style } from '../output/output.js';
import { tableOf } from '../output/table.js';
import { inCommands } from '../server-texts.js';
import { membersTable } from './members.js';

interface StatusFlags {
  readonly wait?: string;
  readonly node?: boolean;
}

export function addStatusCommands(program: Command): void {
  program
    .command('status')
    .description('show cluster health, alarms, warnings and quota usage')
    .option('--node', 'show the responding node; select it with a single endpoint')
    .option('--wait <time>', 'wait up to this long for one of the endpoints to be ready')
    .addHelpText('after', statusHelp)
    .action(withClient<StatusFlags>(status));
  program
    .command('recovery')
    .alias('recover')
    .description('show the surviving members after quorum loss, and how to recover')
    .action(
      withClient(async ({ client, output }) => {
        const recovery = await client.request<Recovery>('GET', '/cluster/recovery');
        const rows = recovery.members.map(({ id, state, lastTerm, lastIndex }) => [id, state, lastTerm, lastIndex]);
        await output.result(recovery, async () =>
          [recovery.advice, '', await tableOf(['MEMBER', 'STATE', 'LAST TERM', 'LAST INDEX'], rows)].join('\n'),
        );
      }),
    );
}

async function status(context: Context<StatusFlags>): Promise<void> {
  const { client, output, options } = context;
  if (options.wait !== undefined) {
    await client.ready({ timeoutMs: durationMs('--wait', options.wait) });
  }
  const node = await client.request<NodeStatus>('GET', '/status');
  await (options.node === true ? output.result(node, () => nodeText(node)) : showCluster(context, node));
  if (!node.tokensRequired) {
    output.note(openClusterWarning);
  }
}

async function showCluster({ client, output, options }: Context<StatusFlags>, node: NodeStatus): Promise<void> {
  const [view, found] = await Promise.all([client.request<Cluster>('GET', '/cluster'), clusterWarnings(client, node)]);
  const { storage: memberStorage, ...findings } = found;
  const cluster = { ...view, ...findings, memberStorage };
  const { storage } = node;
  const isWorking = cluster.leaderId !== null && cluster.alarms.length === 0 && !storage.isFull;
  // Who waits for one node wants to know about that.
  process.exitCode = isWorking || options.wait !== undefined ? exitCodes.done : exitCodes.failed;
  if (cluster.clusterId === null && storageFailure(node.node) === null) {
    const founding = await client.request<BootstrapReport>('GET', '/cluster/founding');
    await output.headline('yellow', bootstrapText(founding));
    await output.result({ ...cluster, storage, founding }, () => found.warnings.map(warningLine).join('\n'));
    return;
  }
  await output.headline(
    ...(isWorking ? verdictOf(cluster, node, found.warnings) : (['red', 'The cluster needs attention.'] as const)),
  );
  await output.result({ ...cluster, storage, node: node.node }, async () => {
    const full = "A node's disk is full, so writes are refused. Delete keys with `raftctl del`, or enlarge the volume.";
    const notes = [
      nodeCondition(node.node, cluster),
      ...cluster.alarms.map(({ code, detail }) => `${code}: ${inCommands(detail)}`),
      ...found.warnings.map(warningLine),
      found.unchecked.length === 0 ? null : `not checked for warnings: ${found.unchecked.join(', ')}`,
      // A node that waits for space takes no deletes, and its alarm says so.
      storage.isFull && node.node.phase !== 'recovering' ? full : null,
      ...cluster.changes.map(({ detail }) => detail),
    ].filter((note) => note !== null);
    // A node knows no members, and no current figures, until it has loaded its data.
    const details =
      cluster.members.length === 0
        ? []
        : [
            `revision ${cluster.revision}`,
            ...quotaLines(cluster),
            ...keyLines(cluster, memberStorage),
            '',
            await membersTable(cluster.members),
          ];
    return [...notes, ...details].join('\n');
  });
}

/** About a cluster that works. */
function verdictOf(
  { failuresTolerated, level, members }: Cluster,
  { node, storage }: NodeStatus,
  warnings: readonly Warning[],
): readonly [Style, string] {
  // An idle node notices in no other way that its storage hangs.
  if (storage.usedBytes === null) {
    return [
      'yellow',
      `The cluster has a leader, but the storage of ${node.id} does not respond. Check its Postgres server or its disk.`,
    ];
  }
  if (level < levelMin) {
    return [
      'yellow',
      `The cluster is at level ${level}, where upgraded nodes take no writes. Run \`raftctl level raise\`.`,
    ];
  }
  if (warnings.length > 0) {
    return ['yellow', `The cluster works, but has ${counted(warnings.length, 'warning')}.`];
  }
  if (failuresTolerated === null || failuresTolerated > 0) {
    const margin = failuresTolerated === null ? '' : ` It tolerates ${counted(failuresTolerated, 'node failure')}.`;
    return ['green', `The cluster is healthy.${margin}`];
  }
  const risk =
    members.length === 1
      ? 'its only node holds the only copy of the data. Add nodes with `raftd --join`.'
      : 'one more node failure would stop writes. Repair unreachable nodes, or add nodes with `raftd --join`.';
  return ['yellow', `The cluster works, but ${risk}`];
}

function quotaLines({ quota }: Cluster): readonly string[] {
  const { usedBytes, limitBytes, limitedBy } = quota;
  const percent = Math.floor((100 * usedBytes) / limitBytes);
  const origin = limitedBy === null ? '' : `, limit set by ${limitedBy}`;
  return [`quota ${sizeText(usedBytes)} of ${sizeText(limitBytes)} used (${percent}%)${origin}`];
}

/** One line for each key, with the members that use it. */
function keyLines({ members }: Cluster, reports: readonly MemberProtection[]): readonly string[] {
  return encryptionGroups(members, reports).flatMap(({ state, text }) => (state === 'encrypted' ? text : []));
}

function bootstrapText({ nodeId, expect, sees }: BootstrapReport): string {
  const seen = sees.map((each) => each.split(' ')[0]).join(', ');
  return expect === 0
    ? `${nodeId} is not a member yet. It is trying to join through its --join addresses.`
    : `${nodeId} is waiting to bootstrap a cluster of ${expect} nodes. It sees ${seen || 'none'}: start the others. If they run, check DNS and the network.`;
}

async function nodeText({ node, raft, ...status }: NodeStatus): Promise<string> {
  const { version, uptimeSeconds, memory, log, storage, events } = status;
  const sizes = [memory.rssBytes, log.bytes, storage.usedBytes, storage.freeBytes].map((bytes) =>
    bytes === null ? '-' : sizeText(bytes),
  );
  const role = node.phase === 'running' ? raft.role : node.phase;
  return [
    await tableOf(
      ['NODE', 'VERSION', 'ROLE', 'UP', 'MEMORY', 'LOG', 'DISK USED', 'DISK FREE'],
      [[node.id, version, role, `${Math.round(uptimeSeconds / 60)} min`, ...sizes]],
    ),
    storage.encryptionKey ? `encrypted with key ${storage.encryptionKey}` : null,
    storageFailure(node),
    ...status.warnings.map(warningLine),
    '',
    ...events.map(({ time, text }) => `${time}   ${text}`),
  ]
    .filter((line) => line !== null)
    .join('\n');
}
