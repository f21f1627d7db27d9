import { deepStrictEqual, match, strictEqual } from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { DataSource } from 'typeorm';
import { versionOfLevel } from '../../src/cluster/level/member-levels.js';
import { levelMax } from '../../src/state-machine/index.js';
import { sqliteFile } from '../../src/storage/sqlite/connect-sqlite.js';
import { logFile, snapshotFile } from '../../src/storage/sqlite/data-files.js';
import { eventually } from '../../test/support/eventually.js';
import { viewOf } from '../../test/support/cluster/node-cluster.js';
import type { ClusterView } from '../../test/support/cluster/node-cluster.js';
import { LaunchedNode } from '../../test/support/cluster/launched-node.js';
import type { NodePlan } from '../../test/support/cluster/launched-node.js';
import { freePorts } from '../../test/support/ports.js';
import { urlOf } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

const PATIENCE_MS = 30_000;

/** Tables by file, without those that each start of a node changes. */
const TABLES = { [logFile]: ['log_base', 'log_batch', 'hard_state'], [snapshotFile]: ['snapshot', 'snapshot_chunk'] };

/** Raises the level of the cluster. Then `older`, a program that cannot read it, must be refused and say what is needed. */
export async function raiseLevel(cluster: RaftdbCluster, older: string): Promise<void> {
  const [member, other] = cluster.nodes;
  if (member === undefined || other === undefined) {
    throw new Error('the cluster has too few nodes');
  }
  const answer = await fetch(`${urlOf(other)}/cluster/level`, { method: 'POST' });
  deepStrictEqual([answer.status, await answer.json()], [200, { level: levelMax }]);
  for (const node of cluster.nodes) {
    await untilShown(node, ({ level }) => level === levelMax);
  }
  const version = new RegExp(versionOfLevel(levelMax).replaceAll('.', '\\.'));

  const [httpPort = 0, raftPort = 0] = await freePorts(2);
  const folder = join(dirname(member.plan.dataDir), 'node04');
  const joining = await endOf({
    ...member.plan,
    id: 'node04',
    httpAddr: `127.0.0.1:${httpPort}`,
    raftAddr: `127.0.0.1:${raftPort}`,
    joinAddr: other.plan.httpAddr,
    dataDir: folder,
    logFile: `${folder}.log`,
    program: older,
  });
  strictEqual(joining.end, 'exit code 6');
  match(joining.line, version);

  const { id, dataDir } = member.plan;
  await member.stop(PATIENCE_MS);
  const before = await contentsOf(dataDir);
  const putBack = await endOf({ ...member.plan, program: older });
  strictEqual(putBack.end, 'exit code 5');
  strictEqual(await contentsOf(dataDir), before);
  await untilShown(other, ({ alarms }) => alarms.some(({ members }) => members.includes(id)));
  await cluster.restart(id);
}

/** Starts a node that should end by itself. @returns How it ended, and its last line. */
async function endOf(plan: NodePlan): Promise<{ readonly end: string; readonly line: string }> {
  const node = new LaunchedNode(plan);
  const timer = setTimeout(() => {
    node.kill();
  }, PATIENCE_MS);
  const end = await node.ended;
  clearTimeout(timer);
  const [line = ''] = node.lastLogLines(1);
  console.log(`${plan.id} with the other build: ${end}: ${line}`);
  return { end, line };
}

/** Resolves when `GET /cluster` of a node shows something. @throws Error when it does not in time. */
async function untilShown(node: LaunchedNode, isShown: (view: ClusterView) => boolean): Promise<void> {
  let view: ClusterView | null = null;
  const shown = async (): Promise<true | null> => {
    view = await viewOf(node);
    return view !== null && isShown(view) ? true : null;
  };
  await eventually(shown, { timeoutMs: PATIENCE_MS, failure: () => `${node.plan.id} shows ${JSON.stringify(view)}` });
}

/** Digest of the log, the hard state and the snapshots in a folder. */
async function contentsOf(folder: string): Promise<string> {
  const hash = createHash('sha256');
  for (const [file, tables] of Object.entries(TABLES)) {
    const database = await new DataSource(sqliteFile(join(folder, file))).initialize();
    for (const table of tables) {
      for (const row of await database.query<Record<string, unknown>[]>(`SELECT * FROM ${table}`)) {
        Object.values(row).forEach((value) => hash.update(value instanceof Uint8Array ? value : `${String(value)} `));
      }
    }
    await database.destroy();
  }
  return hash.digest('hex');
}
