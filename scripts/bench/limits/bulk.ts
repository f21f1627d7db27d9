import { setTimeout as pause } from 'node:timers/promises';
import { readNames } from '../command.js';
import type { Findings } from '../command.js';
import { atLeast, atMost } from '../figures.js';
import { memoryOf } from '../processes.js';
import { metricOf, urlOf, withRaftdb } from '../systems/raftdb.js';
import type { RaftdbCluster } from '../systems/raftdb.js';
import { smallPut, underBulkLoad } from './bulk-load.js';
import type { BulkFigures } from './bulk-load.js';
import { bulkShapeNames, bulkShapes, widestShapeNames } from './bulk-requests.js';
import type { BulkShape } from './bulk-requests.js';
import { cappedNodes } from './capped-nodes.js';
import type { MemoryCap } from './capped-nodes.js';
import { KnownData } from './known-data.js';
import type { MemoryGroup } from './memory-groups.js';
import { PatientClient } from './patient-client.js';
import { checkReplicas, fill } from './steps.js';

const SNAPSHOTS_MIN = 3;
const LOAD_MS = { min: 10_000, max: 180_000 } as const;
const SMALL_PUT_MS_MAX = 1000;

interface Size extends MemoryCap {
  /** Separated by commas. */
  readonly shapes: string;
  readonly connections: number;
}

interface Row extends BulkFigures {
  readonly leaderPeakMib: number;
  readonly followerPeakMib: number;
  readonly kills: number;
  /** Of the node that took the fewest. */
  readonly snapshots: number;
  readonly newTerms: number;
}

/** Fills three nodes of limited memory, and sends them the requests that are largest once decoded. A kill or an election sets the exit code. */
export async function bulk(size: Size): Promise<Required<Findings>> {
  const { groups, cap, shape } = cappedNodes(size);
  const memoryMib = size['memory-mib'];
  const rows: Record<string, Row> = {};
  for (const name of readNames(size.shapes, bulkShapeNames)) {
    console.log(`${name} from ${size.connections} connections ...`);
    rows[name] = await withRaftdb(shape, (cluster) => measure(cluster, bulkShapes[name](), { size, groups }));
  }
  if (Object.values(rows).some(({ kills, newTerms }) => kills + newTerms > 0)) {
    process.exitCode = 1;
  }
  const goals = Object.entries(rows).flatMap(([name, row]) => [
    atMost(1, `${name}, peak memory: ${memoryMib} MiB`, Math.max(row.leaderPeakMib, row.followerPeakMib) / memoryMib),
    ...(widestShapeNames.includes(name)
      ? []
      : [atMost(1, `${name}, longest small PUT: ${SMALL_PUT_MS_MAX} ms`, row.smallPutMaxMs / SMALL_PUT_MS_MAX)]),
    atLeast(1, `${name}, successful requests: one for each connection`, row.succeeded / size.connections),
  ]);
  return { tables: { [`bulk requests to a full store of ${memoryMib} MiB (${cap})`]: rows }, goals };
}

async function measure(
  cluster: RaftdbCluster,
  { setUp, requests, fillsLog }: BulkShape,
  { size, groups }: { readonly size: Size; readonly groups: readonly MemoryGroup[] },
): Promise<Row> {
  const client = new PatientClient(cluster);
  const data = new KnownData(10_240);
  const scene = { cluster, client, data, memoryMib: size['memory-mib'], slowClients: 0, cleanUps: [] };
  const killCount = (): number => groups.reduce((sum, { kills }) => sum + kills, 0);
  const killsBefore = killCount();
  await client.send(smallPut);
  await client.send(setUp);
  await fill(scene);
  const [leader, term, before] = [await cluster.leader(), await cluster.term(), await snapshotCounts(cluster)];
  let snapshots = 0;
  const load = { urls: cluster.nodes.map(urlOf), requests, connections: size.connections };
  const figures = await underBulkLoad(load, async () => {
    for (let ms = 0; ms < (fillsLog && snapshots < SNAPSHOTS_MIN ? LOAD_MS.max : LOAD_MS.min); ms += 1000) {
      await pause(1000);
      await cluster.requireRunning();
      snapshots = Math.min(...(await snapshotCounts(cluster)).map((count, place) => count - (before[place] ?? 0)));
    }
  });
  await checkReplicas(scene);
  const peakMib = (isLeader: boolean): number =>
    Math.max(
      ...cluster.nodes.filter((node) => (node === leader) === isLeader).map(({ pid = 0 }) => memoryOf(pid).peak),
    );
  return {
    leaderPeakMib: peakMib(true),
    followerPeakMib: peakMib(false),
    kills: killCount() - killsBefore,
    snapshots,
    newTerms: (await cluster.term()) - term,
    ...figures,
  };
}

function snapshotCounts({ nodes }: RaftdbCluster): Promise<number[]> {
  return Promise.all(nodes.map((node) => metricOf(urlOf(node), 'raftdb_snapshot_duration_seconds_count')));
}
