/** Tries a cluster of three on this machine, from its start to a restore: `npm run try`. */
import { deepStrictEqual, ok, strictEqual } from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildWhereStale, mainFile } from '../test/support/cluster/build.js';
import { NodeCluster } from '../test/support/cluster/node-cluster.js';
import type { NodePlan } from '../test/support/cluster/launched-node.js';
import { freePorts } from '../test/support/ports.js';
import { RetryingWriters } from '../test/support/cluster/retrying-writers.js';

const USAGE = `Usage: npm run try -- [--program FILE]

Starts three nodes, writes, kills the leader and starts it again, stops all and starts them on their data, takes a backup
and restores it, there and into a new cluster. Exits with 0 if every step succeeds.

  --program FILE  the program of a node, default dist/main.js of this checkout, which is rebuilt if it is older than src/
`;

const READY_MS = 60_000;
const STOP_GRACE_MS = 15_000;
const REQUEST_MS = 20_000;
const WRITERS = 2;
const WRITES = 100;

/** What a system may take otherwise than others do: a space, letters that are not ASCII. */
const FOLDER = 'raftdb tried ä-';

/** Where the system has signals, a node that is told to stop ends by itself; Windows ends it as a loss of power would. */
const STOPPED = process.platform === 'win32' ? /^signal SIGTERM$/ : /^exit code 0$/;

const { values } = parseArgs({ options: { program: { type: 'string' }, help: { type: 'boolean', short: 'h' } } });
if (values.help === true) {
  console.log(USAGE);
} else {
  if (values.program === undefined) {
    buildWhereStale(console.log);
  }
  const folder = mkdtempSync(join(tmpdir(), FOLDER));
  try {
    await tryCluster(folder, resolve(values.program ?? mainFile));
    console.log(`All steps passed on ${process.platform} with Node ${process.version}.`);
  } finally {
    // Windows gives the files of a process up a moment after its end.
    rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  }
}

async function tryCluster(folder: string, program: string): Promise<void> {
  const cluster = new NodeCluster(await plansOf(folder, program));
  try {
    await cluster.ready(READY_MS);
    say('three nodes are ready');
    const written = await killTheLeader(cluster);
    await restartAll(cluster, written);
    const backup = await restoreInPlace(cluster, written);
    await restoreAnew(cluster, { folder, program, backup, written });
  } finally {
    await cluster.stop(STOP_GRACE_MS);
  }
}

async function plansOf(folder: string, program: string): Promise<NodePlan[]> {
  const ports = await freePorts(6);
  const at = (place: number): string => `127.0.0.1:${String(ports[place])}`;
  return [0, 1, 2].map((place) => ({
    id: `node0${place + 1}`,
    httpAddr: at(place),
    raftAddr: at(place + 3),
    joinAddr: place === 0 ? null : at(0),
    dataDir: join(folder, `node0${place + 1}`),
    logFile: join(folder, `node0${place + 1}.log`),
    flags: [],
    launcher: [process.execPath],
    program,
  }));
}

/** @returns The keys that were written before, during and after it; each has itself as its value. */
async function killTheLeader(cluster: NodeCluster): Promise<readonly string[]> {
  const writers = new RetryingWriters(cluster.nodes.map(urlOf), WRITERS);
  await writers.successes(WRITES);
  const leaderId = await cluster.leaderId();
  const leader = cluster.nodes.find(({ plan }) => plan.id === leaderId);
  ok(leader, 'the cluster has a leader');
  leader.kill();
  await leader.ended;
  await writers.successes(WRITES);
  await cluster.restart(leader.plan.id, READY_MS);
  await writers.successes(WRITES);
  await writers.stop();
  deepStrictEqual(writers.failed, []);
  await requireKeys(cluster, writers.acknowledged);
  say(`${writers.acknowledged.length} writes survived the loss of the leader`);
  return writers.acknowledged;
}

async function restartAll(cluster: NodeCluster, written: readonly string[]): Promise<void> {
  for (const { plan } of cluster.nodes) {
    const end = await cluster.nodes.find((node) => node.plan.id === plan.id)?.stop(STOP_GRACE_MS);
    ok(STOPPED.test(end ?? ''), `${plan.id} was told to stop and ended by ${end ?? 'nothing'}`);
    await cluster.restart(plan.id, READY_MS);
  }
  await requireKeys(cluster, written);
  say('each node was stopped and started on its data');
}

/** @returns The backup. */
async function restoreInPlace(cluster: NodeCluster, written: readonly string[]): Promise<Buffer> {
  const [first, second] = cluster.nodes.map(urlOf) as [string, string];
  const backup = Buffer.from(await (await ask(`${first}/backup`)).arrayBuffer());
  await ask(`${second}/key?prefix=writer-`, { method: 'DELETE' });
  strictEqual(await countAt(first), 0);
  await ask(`${second}/restore`, { method: 'POST', body: backup });
  await requireKeys(cluster, written);
  say(`a backup of ${backup.length} bytes was restored`);
  return backup;
}

async function restoreAnew(
  cluster: NodeCluster,
  { folder, program, backup, written }: { folder: string; program: string; backup: Buffer; written: readonly string[] },
): Promise<void> {
  await cluster.stop(STOP_GRACE_MS);
  const file = join(folder, 'raftdb.backup');
  writeFileSync(file, backup);
  const anew = join(folder, 'anew');
  mkdirSync(anew);
  const [plan] = (await plansOf(anew, program)) as [NodePlan];
  const address = ['-id', plan.id, '-haddr', plan.httpAddr, '-raddr', plan.raftAddr];
  execFileSync(process.execPath, [program, 'restore', file, ...address, plan.dataDir], { stdio: 'pipe' });
  const restored = new NodeCluster([plan]);
  try {
    await restored.ready(READY_MS);
    await requireKeys(restored, written);
    say('and into a new cluster');
  } finally {
    await restored.stop(STOP_GRACE_MS);
  }
}

/** Every node has all of these keys and no other. */
async function requireKeys(cluster: NodeCluster, keys: readonly string[]): Promise<void> {
  for (const url of cluster.nodes.map(urlOf)) {
    strictEqual(await countAt(url), keys.length);
    for (const key of [keys[0], keys.at(-1)]) {
      const answer = await ask(`${url}/key/${String(key)}?level=consistent`);
      deepStrictEqual(await answer.json(), { [String(key)]: key });
    }
  }
}

async function countAt(url: string): Promise<number> {
  const answer = await ask(`${url}/key?countOnly=true&level=consistent`);
  return ((await answer.json()) as { count: number }).count;
}

/** @throws where the answer is no success. */
async function ask(url: string, request: RequestInit = {}): Promise<Response> {
  const answer = await fetch(url, { ...request, signal: AbortSignal.timeout(REQUEST_MS) });
  ok(answer.ok, `${request.method ?? 'GET'} ${url}: ${answer.ok ? '' : await answer.text()}`);
  return answer;
}

function urlOf({ plan }: { readonly plan: NodePlan }): string {
  return `http://${plan.httpAddr}`;
}

function say(what: string): void {
  console.log(`- ${what}`);
}
