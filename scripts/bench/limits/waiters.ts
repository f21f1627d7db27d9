import { setTimeout as sleep } from 'node:timers/promises';
import { connectionsAllowed, readLimits } from '../../../src/http/server/open-files.js';
import { waiterKeptMs } from '../../../src/state-machine/index.js';
import { readNames, UsageError } from '../command.js';
import type { Findings } from '../command.js';
import { atLeast } from '../figures.js';
import { inTurns, runBlock, warmUp } from '../load/block.js';
import type { Block } from '../load/block.js';
import { openClients } from '../load/clients.js';
import type { Client } from '../load/clients.js';
import { rawRequest } from '../load/requests.js';
import { put } from '../load/workloads.js';
import { metricOf, urlOf, withRaftdb } from '../systems/raftdb.js';
import type { RaftdbCluster } from '../systems/raftdb.js';

/** What is required, and the goal. */
const BOUNDS = [0.8, 0.95];
/** Fewer than the clients that write: a busy node refuses a larger burst as overload. */
const ARRIVING_AT_ONCE = 50;
const RETRY_MS = 1000;
const SETTLE_TIMEOUT_MS = 60_000;

const workload = put({ clients: 64 });

type Size = Record<'waiters' | 'blocks' | 'seconds', number> & { readonly scales: string };

/** The rate of PUTs while requests wait for a lock at the leader, against the rate while none does. */
export function waiters({ waiters: usual, scales, blocks, seconds }: Size): Promise<Required<Findings>> {
  const counts = readNames(scales, ['1', '10']).map((scale) => Number(scale) * usual);
  const allowed = connectionsAllowed(readLimits()) - workload.clients;
  if (Math.max(...counts) > allowed) {
    throw new UsageError(`ulimit -n allows only ${allowed} lock waiters: raise it, or lower --waiters`);
  }
  return withRaftdb({ flags: ['--http-connections-max', String(2 * Math.max(...counts) + 1000)] }, async (cluster) => {
    await warmUp(cluster, workload);
    await holdLock(urlOf(await cluster.leader()));
    console.log(`PUT beside ${counts.join(' and ')} lock waiters ...`);
    const [alone, ...beside] = await inTurns([0, ...counts], blocks, (count) => putBeside(cluster, count, seconds));
    const rows = beside.map((block, place) => [`${counts[place] ?? 0} lock waiters`, block] as const);
    return {
      tables: { [workload.name]: { 'no lock waiters': alone, ...Object.fromEntries(rows) } },
      goals: rows.flatMap(([name, { perSecond }]) =>
        BOUNDS.map((bound) => atLeast(bound, `PUT beside ${name}: none (${bound}x)`, perSecond / alone.perSecond)),
      ),
    };
  });
}

async function holdLock(url: string): Promise<void> {
  const response = await fetch(`${url}/lock/held?timeout=60s`, { method: 'POST', body: '{"ttl":"1h"}' });
  if (!response.ok) {
    throw new Error(`the lock was not acquired: ${await response.text()}`);
  }
}

async function putBeside(cluster: RaftdbCluster, count: number, seconds: number): Promise<Block> {
  const url = urlOf(await cluster.leader());
  const acquire = { method: 'POST', path: '/lock/held?wait=5m&timeout=60s', body: '{"ttl":"30s"}' } as const;
  const request = Buffer.from(rawRequest(new URL(url).host, acquire));
  const clients: Client[] = [];
  const ended: string[] = [];
  const ask = (client: Client): void => {
    client.send(request, ({ status, text }) => {
      if (status === 503) {
        // The waiters of the previous block are still leaving.
        setTimeout(ask, RETRY_MS, client);
      } else {
        ended.push(text || 'its connection closed; check ulimit -n');
      }
    });
  };
  try {
    while (clients.length < count) {
      for (const client of await openClients(url, Math.min(ARRIVING_AT_ONCE, count - clients.length))) {
        ask(client);
        clients.push(client);
      }
      await untilWaiting(url, clients.length, ended);
    }
    const block = await runBlock(cluster, workload, seconds);
    await untilWaiting(url, count, ended);
    return block;
  } finally {
    for (const client of clients) {
      client.close();
    }
    await untilWaiting(url, 0, []);
    // Each waiter leaves by a write. Those that exceed the limit of pending writes are repeated until their places expire.
    await sleep(count === 0 ? 0 : waiterKeptMs + 1000);
  }
}

/** @param ended - Responses to requests that should still wait. */
async function untilWaiting(url: string, count: number, ended: readonly string[]): Promise<void> {
  const untilMs = Date.now() + SETTLE_TIMEOUT_MS;
  while ((await metricOf(url, 'raftdb_lock_waits')) !== count) {
    if (ended.length > 0 || Date.now() > untilMs) {
      throw new Error(`the number of lock waiters did not reach ${count}: ${ended[0] ?? 'timeout'}`);
    }
    await sleep(50);
  }
}
