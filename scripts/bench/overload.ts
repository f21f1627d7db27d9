import { commandOfParts } from './command.js';
import type { Findings } from './command.js';
import { atLeast, atMost, medians } from './figures.js';
import { inTurns, runBlock } from './load/block.js';
import type { Block } from './load/block.js';
import type { Load } from './load/requests.js';
import { offer } from './load/send.js';
import { put, requestsOf } from './load/workloads.js';
import { openLoop, openLoopDefaults } from './overload/open-loop.js';
import { cpuTimeUs, memoryOf } from './processes.js';
import { withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

/** The maximum rate is what so many clients reach that wait for their answers; a flood has a multiple of it. */
const MAXIMUM_CLIENTS = 256;
const TIMES_MAXIMUM = 2;
const BLOCK_SECONDS = 3;

const defaults = { seconds: 10, connections: 3000, blocks: 3, ...openLoopDefaults };

/** Three nodes under more writes than they can store, and with a follower that is stopped or killed. */
export const overload = commandOfParts(
  {
    flood: (flags) => withRaftdb({}, (cluster) => floodLeader(cluster, flags)),
    followers: ({ blocks }) => withRaftdb({}, (cluster) => loseFollowers(cluster, blocks)),
    'open-loop': openLoop,
  },
  defaults,
);

async function floodLeader(
  cluster: RaftdbCluster,
  { seconds, connections, blocks }: typeof defaults,
): Promise<Required<Findings>> {
  const [url = ''] = await cluster.urls();
  const requests = requestsOf(put({ clients: 256 }), cluster.dialect);
  const inTurn = (): Promise<Wave> =>
    sendWave(cluster, { url, requests, clients: MAXIMUM_CLIENTS, seconds: BLOCK_SECONDS }, null);
  // Nodes that just started still compile their code.
  await inTurn();
  await inTurn();
  const rate = Math.round(TIMES_MAXIMUM * (await inTurn()).accepted);
  const term = await cluster.term();
  const before = cluster.pids.map((pid) => memoryOf(pid).resident);
  const calm: Wave[] = [];
  const floods: Wave[] = [];
  for (let block = 0; block < blocks; block += 1) {
    console.log(`PUT at ${rate} a second for ${seconds} s ...`);
    calm.push(await inTurn());
    floods.push(await sendWave(cluster, { url, requests, clients: connections, seconds }, rate));
  }
  const maximum = medians(calm);
  const flood = medians(floods);
  const growthMib = Math.max(...cluster.pids.map((pid, place) => memoryOf(pid).peak - (before[place] ?? NaN)));
  return {
    tables: {
      'PUT a second': {
        [`${MAXIMUM_CLIENTS} clients that wait for their answers`]: maximum,
        [`${rate} per second, ${connections} clients`]: flood,
      },
    },
    goals: [
      atLeast(0.9, 'accepted in a flood: what clients reach that wait', flood.accepted / maximum.accepted),
      atMost(3, 'p99 of what is accepted: the same', flood.p99Ms / maximum.p99Ms),
      atMost(1, 'growth of the memory of a node: 256 MiB', growthMib / 256),
      atMost(0, 'changes of the leader', (await cluster.term()) - term),
      atMost(0, 'refused without Retry-After: all refused', flood.withoutRetryAfter / flood.refused),
    ],
  };
}

/** Results of writes; counts are per second, and latencies begin when a request was sent. */
interface Wave {
  readonly accepted: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Of all nodes for each accepted write; the cost of refusals is included. */
  readonly cpuUs: number;
  readonly refused: number;
  readonly refusedP99Ms: number;
  readonly withoutRetryAfter: number;
  readonly otherAnswers: number;
}

async function sendWave(cluster: RaftdbCluster, load: Load, rate: number | null): Promise<Wave> {
  const cpuBefore = cpuTimeUs(cluster.pids);
  const { served, refused, refusedWithoutRetryAfter, others, seconds } = await offer(load, rate);
  return {
    accepted: served.count / seconds,
    p50Ms: served.p50Ms,
    p99Ms: served.p99Ms,
    cpuUs: (cpuTimeUs(cluster.pids) - cpuBefore) / served.count,
    refused: refused.count / seconds,
    refusedP99Ms: refused.p99Ms,
    withoutRetryAfter: refusedWithoutRetryAfter / seconds,
    otherAnswers: others / seconds,
  };
}

/** Writes at the leader while all followers run, or one is stopped or killed. */
async function loseFollowers(cluster: RaftdbCluster, blocks: number): Promise<Required<Findings>> {
  const block = (): Promise<Block> => runBlock(cluster, put({ clients: 64 }), BLOCK_SECONDS);
  const states = ['well', 'stopped', 'killed'] as const;
  const [well, stopped, killed] = await inTurns(states, blocks, async (state) => {
    console.log(`PUT with 64 clients at the leader, a follower is ${state} ...`);
    const leader = await cluster.leader();
    const follower = cluster.nodes.find((node) => node !== leader) ?? leader;
    if (state === 'well') {
      return block();
    }
    process.kill(follower.pid ?? 0, state === 'stopped' ? 'SIGSTOP' : 'SIGKILL');
    const result = await block();
    if (state === 'stopped') {
      process.kill(follower.pid ?? 0, 'SIGCONT');
    } else {
      await cluster.restart(follower.plan.id);
    }
    await cluster.settledChecksums();
    return result;
  });
  const goals = Object.entries({ stopped, killed }).flatMap(([state, { perSecond, p99Ms }]) => [
    atMost(1.2, `p99 with a follower ${state}: with all well`, p99Ms / well.p99Ms),
    atLeast(0.8, `rate with a follower ${state}: with all well`, perSecond / well.perSecond),
  ]);
  return { tables: { 'PUT, 64 clients, one follower is': { well, stopped, killed } }, goals };
}
