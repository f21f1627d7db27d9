/** Runs blocks of load with the client of the checkout that its argument names. */
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import type { AttemptReport, HeldLease, RaftdbClient } from '../../../packages/client/src/index.js';
import { builtClient } from '../built-client.js';
import { latenciesOf } from '../figures.js';
import { workloads } from './workloads.js';
import type { Counted, Order } from './workloads.js';

/** Calls that complete before the queues have filled are not part of the rate. */
const LEAD_IN_MS = 2000;
const CLIENTS_STARTED_AT_ONCE = 100;

interface Member {
  readonly key: string;
  readonly client: RaftdbClient;
  readonly lease: HeldLease;
}

const Client = await builtClient(process.argv[2] ?? '');
let seen = nothingSeen();
let responsesMs: number[] = [];

// Node.js reports these in the same way for every version of the client.
subscribe('net.client.socket', () => {
  seen.connections += 1;
});
subscribe('http.client.request.start', (message) => {
  const { path } = (message as { request: ClientRequest }).request;
  seen.probes += Number(path.startsWith('/probe'));
});
process.on('message', (order: Order) => void runBlock(order).then((counted) => process.send?.(counted)));
process.on('disconnect', () => process.exit(0));
process.send?.('ready');

async function runBlock({ workload, endpoints, clients, seconds, pauseMs }: Order): Promise<Counted> {
  const members: Member[] = [];
  while (members.length < clients) {
    const length = Math.min(CLIENTS_STARTED_AT_ONCE, clients - members.length);
    const keys = Array.from({ length }, (_, place) => `clients/${members.length + place}`);
    members.push(...(await Promise.all(keys.map((key) => startMember(key, endpoints)))));
  }
  [seen, responsesMs] = [nothingSeen(), []];
  const fromMs = performance.now() + LEAD_IN_MS;
  const untilMs = fromMs + seconds * 1000;
  let completed = 0;
  const keepCalling = async ({ client, key }: Member): Promise<void> => {
    while (performance.now() < untilMs) {
      // Without a timer here, a thousand busy sockets keep Node.js from running any timer, and no lease is renewed.
      await pause(2 * pauseMs * Math.random());
      try {
        await workloads[workload](client, key);
        completed += Number(performance.now() >= fromMs && performance.now() < untilMs);
      } catch (error) {
        seen.failedCalls += 1;
        if (seen.failedCalls === 1) {
          console.error(String(error));
        }
      }
    }
  };
  const lag = monitorEventLoopDelay();
  lag.enable();
  await Promise.all(members.map(keepCalling));
  lag.disable();
  const { p50Ms, p99Ms } = latenciesOf(responsesMs);
  const lostLeases = members.filter(({ lease }) => lease.signal.aborted).length;
  const counted = { perSecond: completed / seconds, p50Ms, p99Ms, clientLagMs: lag.max / 1e6, lostLeases, ...seen };
  await Promise.all(members.map(({ client }) => client.close()));
  return counted;
}

function nothingSeen(): Record<'failedCalls' | 'connections' | 'watchErrors' | 'probes', number> {
  return { failedCalls: 0, connections: 0, watchErrors: 0, probes: 0 };
}

/** A client that watches its key and holds a lease. */
async function startMember(key: string, endpoints: readonly string[]): Promise<Member> {
  const client = new Client({ endpoints, onAttempt });
  // A watch that has fallen behind the history also starts again, but without an error.
  const events = client.watch({ keys: key, initial: true, onError: () => void (seen.watchErrors += 1) });
  await events.next();
  void drain(events);
  return { key, client, lease: await client.lease('10s') };
}

function onAttempt({ code, route, ms }: AttemptReport): void {
  if (code === null && route !== 'lease') {
    responsesMs.push(ms);
  }
}

async function drain(events: AsyncIterator<unknown>): Promise<void> {
  while ((await events.next()).done !== true) {
    // Only the load of the events matters.
  }
}
