/** Performs the run that its argument describes, and prints the outcome. It must be started in a new network namespace. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { Machine } from '../../../test/support/cluster/linked-machines.js';
import { stopAsked } from '../../../test/support/cluster/stop-asked.js';
import { Traffic } from '../../../test/support/failover/traffic.js';
import { programIn } from '../compare/builds.js';
import type { BenchRequest } from '../load/requests.js';
import { startEtcd } from '../systems/etcd.js';
import { RaftdbCluster } from '../systems/raftdb.js';
import type { System } from '../systems/system.js';
import { startApplications } from './applications.js';
import type { Outcome, Plan } from './plan.js';

const NODE_COUNT = 3;
const WRITE_INTERVAL_MS = 50;
const LEAD_IN_MS = 500;
/** One period of renewals, so that the fault can begin at any point between two of them. */
const LEAD_IN_JITTER_MS = 3333;

// The nodes and their folders are removed when this process exits.
void stopAsked().then(() => process.exit(1));
const outcome = await run(JSON.parse(process.argv[2] ?? '') as Plan);
process.stdout.write(JSON.stringify(outcome), () => process.exit(0));

async function run(plan: Plan): Promise<Outcome> {
  const machines = await Machine.onBridge(NODE_COUNT);
  const system = await startSystem(plan, machines);
  const urls = await system.urls();
  const [leaderUrl = '', ...followerUrls] = urls;
  // A client moves to the next endpoint, which should not always be the same kind of node.
  const [followerUrl = '', healthyUrl = ''] = Math.random() < 0.5 ? followerUrls : followerUrls.reverse();
  const { hostname } = new URL(plan.fault.role === 'leader' ? leaderUrl : followerUrl);
  const place = machines.findIndex(({ address }) => address === hostname);
  const [machine, pid] = [machines[place], system.pids[place]];
  assert.ok(machine !== undefined && pid !== undefined, `no node runs at ${hostname}`);

  const traffic = new Traffic(await startApplications(plan, { urls, healthyUrl }), WRITE_INTERVAL_MS);
  await pause(LEAD_IN_MS + Math.random() * LEAD_IN_JITTER_MS);
  assert.equal((await system.urls())[0], leaderUrl, 'the leader changed before the fault');
  if (plan.fault.action === 'isolate') {
    const peers = machines.filter((each) => each !== machine);
    await Promise.all(peers.flatMap((peer) => [machine.dropPacketsTo(peer), peer.dropPacketsTo(machine)]));
  } else {
    process.kill(pid, plan.fault.action);
  }
  const [writableAfterMs] = await Promise.all([
    timeToSuccess(healthyUrl, system.dialect.put('writable', 'yes'), plan.faultMs),
    pause(plan.faultMs),
  ]);
  return { ...(await traffic.finish(plan.eventWaitMs)), writableAfterMs };
}

async function startSystem({ setup, build }: Plan, machines: readonly Machine[]): Promise<System> {
  const hosts = machines.map(({ address }) => address);
  const launchersOf = (program: string): string[][] => machines.map(({ launcher }) => [...launcher, program]);
  const system = await (setup === 'etcd'
    ? startEtcd({ hosts, launchers: launchersOf('etcd') })
    : RaftdbCluster.start({ hosts, launchers: launchersOf(process.execPath), program: programIn(build) }));
  assert.ok(system !== null, 'etcd is not on the PATH');
  return system;
}

/** Sends the request at each interval, without waiting for earlier ones. @returns When the first succeeded, or `limitMs`. */
async function timeToSuccess(url: string, { method, path, body }: BenchRequest, limitMs: number): Promise<number> {
  const startMs = performance.now();
  let firstMs = limitMs;
  const send = async (): Promise<void> => {
    const response = await fetch(url + path, { method, body });
    firstMs = response.ok ? Math.min(firstMs, performance.now() - startMs) : firstMs;
    await response.text();
  };
  while (performance.now() - startMs < firstMs) {
    send().catch(() => undefined);
    await pause(WRITE_INTERVAL_MS);
  }
  return firstMs;
}
