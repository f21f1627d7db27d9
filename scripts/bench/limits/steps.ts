import { rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { BackupReader } from '../../../src/backup-format/backup-reader.js';
import { newKeyFile } from '../key-file.js';
import { keyOf } from '../load/workloads.js';
import type { RaftdbCluster } from '../systems/raftdb.js';
import { PREFIX } from './known-data.js';
import type { Item, KnownData } from './known-data.js';
import type { PatientClient } from './patient-client.js';
import { openSlowClients } from './slow-clients.js';

const WRITERS = 4;
const INSUFFICIENT_STORAGE = 507;

/** Rounds of a healthy client beside the slow ones, a second apart. */
const HEALTHY_ROUNDS = 8;

/** Time for the snapshot and the garbage collection that follow a deletion, in milliseconds. */
const AFTER_DELETE_MS = 10_000;

export interface Scene {
  readonly cluster: RaftdbCluster;
  readonly client: PatientClient;
  readonly data: KnownData;
  readonly memoryMib: number;
  readonly slowClients: number;
  /** Called after the last step. */
  readonly cleanUps: (() => void)[];
}

/** What is done to a full store, in this order. Each step throws if the cluster fails it. */
export const steps = { overwrite, backup, restart, encrypt, rotate, replace, slow, verify, delete: deleteAll };

export const stepNames = Object.keys(steps) as (keyof typeof steps)[];

/** Writes new keys until the cluster refuses them. */
export async function fill(scene: Scene): Promise<void> {
  let next = 0;
  await inParallel(async () => {
    while (await write(scene, next++, INSUFFICIENT_STORAGE)) {
      if (scene.data.valuesMib > scene.memoryMib) {
        throw new Error('the cluster accepts more data than a node has memory');
      }
    }
  });
}

/** Writes more than 32 MiB of lasting versions, which is their largest budget. They stay when their keys are deleted. */
export async function fillVersions({ client }: Scene): Promise<void> {
  const keys = Array.from({ length: 100 }, (_, number) => `config/${number}`);
  for (const key of keys) {
    await client.send({ method: 'PUT', path: `/schema?key=${key}`, body: '{}' });
  }
  const body = JSON.stringify(Object.fromEntries(keys.map((key) => [key, 'v'.repeat(512)])));
  for (let round = 0; round < 330; round += 1) {
    await client.send({ method: 'POST', path: '/key', body });
  }
  await client.send({ method: 'DELETE', path: '/key?prefix=config/', body: null });
}

/** Checks that all nodes run and have one state, with as many keys as were acknowledged. */
export async function checkReplicas({ cluster, client, data }: Scene): Promise<void> {
  const { count } = await client.get<{ count: number }>(`/key?prefix=${PREFIX}&countOnly=true&level=consistent`);
  data.verifyCount(count, 'the store');
  const checksums = await cluster.settledChecksums();
  await cluster.requireRunning();
  if (new Set(checksums).size !== 1) {
    throw new Error(`the nodes have different states: ${checksums.join(', ')}`);
  }
}

async function overwrite(scene: Scene): Promise<void> {
  const batches = [...scene.data.generations.keys()].values();
  await inParallel(async () => {
    for (const batch of batches) {
      await write(scene, batch);
    }
  });
}

async function backup({ client, data }: Scene): Promise<void> {
  const response = await fetch(`${client.url}/backup?timeout=30s`, { headers: { 'raftdb-allow': 'plain' } });
  if (!response.ok) {
    throw new Error(`GET /backup got ${response.status}: ${await response.text()}`);
  }
  const reader = new BackupReader();
  for await (const piece of response.body as AsyncIterable<Uint8Array>) {
    Array.from(reader.add(piece));
  }
  data.verifyCount(reader.end().keyCount, 'the backup');
}

async function restart({ cluster }: Scene): Promise<void> {
  for (const { plan } of cluster.nodes) {
    await cluster.restart(plan.id);
  }
}

async function encrypt(scene: Scene): Promise<void> {
  await rotate(scene);
  await overwrite(scene);
}

/** Each node converts its data to a new key while it starts. */
async function rotate({ cluster }: Scene): Promise<void> {
  for (const { plan } of cluster.nodes) {
    await cluster.restart(plan.id, { env: { ...plan.env, ...newKeyFile(plan.env) } });
  }
}

/** A member loses its disk, and gets all data from the leader. */
async function replace({ cluster }: Scene): Promise<void> {
  const node = cluster.node('node03');
  node.kill();
  await node.ended;
  rmSync(node.plan.dataDir, { recursive: true });
  await cluster.restart(node.plan.id, { flags: [...node.plan.flags, '-replace'] });
}

/** The slow clients all use the node of the healthy one, and stay for the remaining steps. */
async function slow(scene: Scene): Promise<void> {
  const { client, slowClients, cleanUps } = scene;
  cleanUps.push(openSlowClients(client.url, slowClients));
  for (let round = 0; round < HEALTHY_ROUNDS; round += 1) {
    await pause(1000);
    await client.send({ method: 'GET', path: '/readyz', body: null });
    await client.get(`/key/${keyOf(0)}`);
    await client.get(`/key?prefix=${PREFIX}`);
    await write(scene, 0);
  }
}

/** Reads every value back. */
function verify({ client, data }: Scene): Promise<void> {
  return data.verify(pagesOf(client));
}

async function* pagesOf(client: PatientClient): AsyncGenerator<Item[]> {
  const first = `/key?prefix=${PREFIX}&limit=10000&level=consistent`;
  for (let path: string | null = first; path !== null;) {
    const page: { items: Item[]; next: string | null } = await client.get(path);
    yield page.items;
    path = page.next === null ? null : `${first}&after=${page.next}`;
  }
}

/** Writes must be accepted again afterwards. */
async function deleteAll(scene: Scene): Promise<void> {
  await scene.client.send({ method: 'DELETE', path: `/key?prefix=${PREFIX}&timeout=30s`, body: null });
  scene.data.generations.clear();
  await write(scene, 0);
  await pause(AFTER_DELETE_MS);
}

/** Writes the next generation of a batch. @returns Whether it was acknowledged. */
async function write({ client, data }: Scene, batch: number, tolerated?: number): Promise<boolean> {
  const generation = (data.generations.get(batch) ?? 0) + 1;
  const body = data.bodyOf(batch, generation);
  const { status } = await client.send({ method: 'POST', path: '/key?timeout=30s', body }, tolerated);
  if (status === 200) {
    data.generations.set(batch, generation);
  }
  return status === 200;
}

async function inParallel(writer: () => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: WRITERS }, writer));
}
