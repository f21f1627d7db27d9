import { setTimeout as sleep } from 'node:timers/promises';
import { readNames } from '../command.js';
import type { Findings } from '../command.js';
import { atMost } from '../figures.js';
import type { Goal, Table } from '../figures.js';
import { sendUntilTaken } from '../load/send-until-taken.js';
import { threadCpuUs } from '../processes.js';
import { longestLagMs, urlOf, withRaftdb } from '../systems/raftdb.js';
import type { RaftdbCluster } from '../systems/raftdb.js';
import { stallCases } from './stalls-requests.js';
import type { Send } from './stalls-requests.js';

/** Half the default election timeout, and the goal. */
const BOUNDS_MS = [500, 50];
const CASE_TIMEOUT_MS = 900_000;
/** A node measures lag from one tick of a timer to the next, so a stall needs a tick on either side. */
const LAG_TICKS_MS = 50;
/** So that no case exceeds a limit. The history has its largest default. */
const FLAGS = [
  `--store-bytes-max=${2 ** 40}`,
  `--history-bytes-max=${64 * 2 ** 20}`,
  `--proposals-pending-bytes-max=${32 * 2 ** 20}`,
];

interface Stall {
  /** The longest lag of the event loop. It includes 10 ms of a timer, and time that other processes took. */
  readonly lagMs: number;
  /** The most processor time of the main thread during one probe, which can span several turns. NaN without /proc. */
  readonly cpuMs: number;
}

/** The longest stall of a node's event loop by one request. */
export async function stalls({ keys, scales }: { keys: number; scales: string }): Promise<Required<Findings>> {
  const tables: Record<string, Table> = {};
  const goals: Goal[] = [];
  for (const count of readNames(scales, ['1', '10']).map((scale) => Number(scale) * keys)) {
    console.log(`stalls with ${count} keys ...`);
    const found = await withRaftdb({ nodeCount: 1, flags: FLAGS }, (cluster) => measureCases(cluster, count));
    const longestMs = Math.max(...Object.values(found).map(({ lagMs }) => lagMs));
    tables[`stalls, ${count} keys`] = found;
    goals.push(...BOUNDS_MS.map((ms) => atMost(1, `longest stall, ${count} keys: ${ms} ms`, longestMs / ms)));
  }
  return { tables, goals };
}

async function measureCases(cluster: RaftdbCluster, keys: number): Promise<Record<string, Stall>> {
  const node = await cluster.leader();
  const url = urlOf(node);
  const mainThreadMs = (): number => threadCpuUs(node.pid ?? 0) / 1000;
  const found: Record<string, Stall> = {};
  for (const [name, prepare] of Object.entries(stallCases)) {
    const send = senderTo(url);
    const work = await prepare(send, keys);
    await sleep(LAG_TICKS_MS);
    await longestLagMs(url);
    const progress = { isDone: false, cpuMs: 0 };
    const probe = async (): Promise<void> => {
      while (!progress.isDone) {
        const beforeMs = mainThreadMs();
        await send({ method: 'GET', path: '/livez', body: null });
        progress.cpuMs = Math.max(progress.cpuMs, mainThreadMs() - beforeMs);
      }
    };
    await Promise.all([
      probe(),
      sleep(LAG_TICKS_MS)
        .then(work)
        .finally(() => (progress.isDone = true)),
    ]);
    await sleep(LAG_TICKS_MS);
    found[name] = { lagMs: await longestLagMs(url), cpuMs: progress.cpuMs };
    console.log(`  ${name}: ${found[name].lagMs.toFixed(0)} ms, ${progress.cpuMs.toFixed(0)} ms of processor time`);
  }
  return found;
}

function senderTo(url: string): Send {
  const untilMs = Date.now() + CASE_TIMEOUT_MS;
  return async ({ method, path, body }) => {
    if (Date.now() > untilMs) {
      throw new Error(`a case took more than ${CASE_TIMEOUT_MS} ms`);
    }
    const timeout = method === 'GET' ? '' : `${path.includes('?') ? '&' : '?'}timeout=60s`;
    return await sendUntilTaken(url, { method, path: path + timeout, body });
  };
}
