import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { RaftdbClient } from '../../packages/client/src/index.js';
import { command } from './command.js';
import type { Findings } from './command.js';
import { atLeast, atMost, medians } from './figures.js';
import type { Goal, Table } from './figures.js';
import type { Load } from './load/requests.js';
import { offer } from './load/send.js';
import type { Outcome } from './load/send.js';
import { put, requestsOf } from './load/workloads.js';
import { scratchFolder } from './scratch-folder.js';
import { urlOf, withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

const TIMES_LIMIT = 10;
const CONNECTIONS = 64;
const NEIGHBOR_TIMEOUT_MS = 60_000;

const defaults = { rate: 500, blocks: 3, seconds: 3, 'lead-in': 1 };

interface Setup {
  readonly neighbor: ChildProcess;
  readonly limited: Load;
  readonly other: Load;
}

/** The first four are of the other client, the rest of the limited one, per second. */
type Figures = Record<'perSecond' | 'p50Ms' | 'p99Ms' | 'errors' | 'limitedAccepted' | 'limitedRefused', number>;

/** Two tokens write at the leader. One has a rate limit and ignores `Retry-After`; the latency of the other is measured. */
export const fairness = command(defaults, (flags) => {
  const secret = randomBytes(32).toString('hex');
  const file = join(scratchFolder(), 'root-token');
  writeFileSync(file, secret, { mode: 0o600 });
  const settings = ['--root-token-file', file, '--client-overrides', `limited:requests=${flags.rate}`];
  return withRaftdb({ flags: settings }, async (cluster) => {
    const root = new RaftdbClient({ endpoints: cluster.nodes.map(urlOf), token: `root.${secret}` });
    const neighbor = fork(new URL('./fairness/neighbor-process.ts', import.meta.url));
    try {
      await nextMessage(neighbor, 0);
      const limited = await loadOf(cluster, root, 'limited', flags['lead-in'] + flags.seconds);
      const other = await loadOf(cluster, root, 'other', flags.seconds);
      return await compare({ neighbor, limited, other }, flags);
    } finally {
      neighbor.kill();
      await root.close();
    }
  });
});

async function loadOf(cluster: RaftdbCluster, root: RaftdbClient, name: string, seconds: number): Promise<Load> {
  const body = { name, ttl: '1d', rules: [{ access: 'write', prefix: '' }] };
  const { token } = await root.request<{ token: string }>('POST', '/token', { body });
  const { leaderId } = await root.request<{ leaderId: string }>('GET', '/cluster');
  const requests = requestsOf(put({ clients: 64 }), cluster.dialect)
    .slice(0, 1000)
    .map((request) => ({ ...request, token }));
  return { url: urlOf(cluster.node(leaderId)), requests, clients: CONNECTIONS, seconds };
}

async function compare(setup: Setup, { rate, blocks }: typeof defaults): Promise<Findings> {
  const floodRate = TIMES_LIMIT * rate;
  const tables: Record<string, Table> = {};
  const goals: Goal[] = [];
  // Nodes that just started still compile their code.
  await measure(setup, { otherRate: null, limitedRate: floodRate });
  await measure(setup, { otherRate: null, limitedRate: floodRate });
  for (const otherRate of [null, 2 * rate]) {
    const name = otherRate === null ? `PUT, ${CONNECTIONS} clients` : `PUT, ${otherRate} per second`;
    console.log(`${name} ...`);
    const runs: Record<'alone' | 'calm' | 'flood', Figures[]> = { alone: [], calm: [], flood: [] };
    for (let block = 0; block < blocks; block += 1) {
      runs.alone.push(await measure(setup, { otherRate, limitedRate: 0 }));
      runs.calm.push(await measure(setup, { otherRate, limitedRate: rate }));
      runs.flood.push(await measure(setup, { otherRate, limitedRate: floodRate }));
    }
    const [alone, flood] = [medians(runs.alone), medians(runs.flood)];
    const errors = runs.flood.reduce((sum, run) => sum + run.errors, 0);
    tables[name] = {
      alone,
      [`beside ${rate} per second`]: medians(runs.calm),
      [`beside ${floodRate} per second`]: flood,
    };
    goals.push(
      atMost(2, `${name}, p99 beside the flood: alone`, flood.p99Ms / alone.p99Ms),
      atMost(0, `${name}, errors beside the flood`, errors),
      atLeast(0.95, `${name}, flood sent: planned`, (flood.limitedAccepted + flood.limitedRefused) / floodRate),
    );
  }
  return { tables, goals };
}

async function measure(
  { neighbor, limited, other }: Setup,
  { otherRate, limitedRate }: { readonly otherRate: number | null; readonly limitedRate: number },
): Promise<Figures> {
  neighbor.send({ load: limited, rate: limitedRate });
  const [{ served, refused, others, seconds }, beside] = await Promise.all([
    // During the lead-in, the limited client uses up the burst that it has saved.
    pause((limited.seconds - other.seconds) * 1000).then(() => offer(other, otherRate)),
    nextMessage(neighbor, limited.seconds) as Promise<Outcome>,
  ]);
  return {
    perSecond: served.count / seconds,
    p50Ms: served.p50Ms,
    p99Ms: served.p99Ms,
    errors: refused.count + others,
    limitedAccepted: beside.served.count / beside.seconds,
    limitedRefused: beside.refused.count / beside.seconds,
  };
}

async function nextMessage(neighbor: ChildProcess, afterSeconds: number): Promise<unknown> {
  const signal = AbortSignal.timeout(afterSeconds * 1000 + NEIGHBOR_TIMEOUT_MS);
  try {
    return ((await once(neighbor, 'message', { signal })) as unknown[])[0];
  } catch (cause) {
    throw new Error('the process of the limited client does not respond', { cause });
  }
}
