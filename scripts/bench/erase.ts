import assert from 'node:assert/strict';
import type { RaftdbClient } from '../../packages/client/src/index.js';
import type { ClusterWarnings } from '../../src/shared/protocol/cluster.js';
import { projectFolder } from '../../test/support/cluster/build.js';
import { until } from '../../test/support/eventually.js';
import type { PostgresServer } from '../../test/support/postgres/postgres-server.js';
import { builtClient } from './built-client.js';
import { command } from './command.js';
import { newKeyFile } from './key-file.js';
import { startPostgres } from './systems/postgres.js';
import { withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

const VALUE_BYTES = 10_240;

/** The history shares a snapshot with the data, and a larger one than 32 MiB is not scrubbed. */
const FLAGS = [`--history-bytes-max=${2 ** 20}`];

interface Round {
  /** Until every member has scrubbed its storage. */
  readonly seconds: number;
  readonly writes: number;
  readonly longestWriteMs: number;
  readonly failedWrites: number;
  readonly newTerms: number;
}

const defaults = { 'data-mib': 30, writers: 16, rounds: 5, postgres: false, encrypted: false };

/** What writers notice of an erase, in the largest store that running nodes scrub. */
export const erase = command(defaults, async (flags) => {
  const servers: PostgresServer[] = [];
  const env = { ...(flags.postgres ? await startPostgres(servers) : {}), ...(flags.encrypted ? newKeyFile() : {}) };
  const rounds: Record<string, Round> = {};
  const measure = async (cluster: RaftdbCluster): Promise<void> => {
    const client = new (await builtClient(projectFolder))({ endpoints: await cluster.urls() });
    try {
      await fill(client, flags['data-mib']);
      for (let round = 1; round <= flags.rounds; round += 1) {
        rounds[`erase ${round}`] = await eraseBesideWriters(cluster, client, flags.writers);
      }
    } finally {
      await client.close();
    }
  };
  await withRaftdb({ env, flags: FLAGS }, measure).finally(() => Promise.all(servers.map((server) => server.stop())));
  process.exitCode = Number(Object.values(rounds).some(({ failedWrites, newTerms }) => failedWrites + newTerms > 0));
  return { tables: { [`${flags['data-mib']} MiB of data`]: rounds } };
});

/** The values are random, because Postgres compresses others. */
async function fill(client: RaftdbClient, mib: number): Promise<void> {
  for (let number = 0; number * VALUE_BYTES < mib * 2 ** 20; number += 1) {
    await client.put(`data/${number}`, crypto.getRandomValues(new Uint8Array(VALUE_BYTES)));
  }
}

async function eraseBesideWriters(cluster: RaftdbCluster, client: RaftdbClient, writers: number): Promise<Round> {
  const [term, startMs] = [await cluster.term(), performance.now()];
  const figures = { writes: 0, longestWriteMs: 0, failedWrites: 0 };
  const progress = { isDone: false };
  const write = async (_: unknown, writer: number): Promise<void> => {
    while (!progress.isDone) {
      const beforeMs = performance.now();
      await client.put(`writer/${writer}`, figures.writes).catch(() => (figures.failedWrites += 1));
      figures.writes += 1;
      figures.longestWriteMs = Math.max(figures.longestWriteMs, performance.now() - beforeMs);
    }
  };
  const writing = Array.from({ length: writers }, write);
  await Promise.all([...writing, eraseEverywhere(client).finally(() => (progress.isDone = true))]);
  return { seconds: (performance.now() - startMs) / 1000, ...figures, newTerms: (await cluster.term()) - term };
}

/** @throws Error if a member does not finish, as with too much data. */
async function eraseEverywhere(client: RaftdbClient): Promise<void> {
  await client.put('secret', 'leaked');
  await client.delete('secret');
  const { index } = await client.erase('secret');
  await until(async () => {
    const { storage, warnings } = await client.request<ClusterWarnings>('GET', '/cluster/warnings');
    assert.deepEqual(warnings, []);
    return storage.filter(({ erasedIndex, hasRemnants }) => erasedIndex >= index && !hasRemnants).length === 3;
  });
}
