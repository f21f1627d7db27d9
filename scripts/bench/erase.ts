import { setTimeout as sleep } from 'node:timers/promises';
import type { RaftdbClient } from '../../packages/client/src/index.js';
import type { ClusterWarnings } from '../../src/shared/protocol/cluster.js';
import { projectFolder } from '../../test/support/cluster/build.js';
import type { PostgresServer } from '../../test/support/postgres/postgres-server.js';
import { builtClient } from './built-client.js';
import { command } from './command.js';
import { newKeyFile } from './key-file.js';
import { startPostgres } from './systems/postgres.js';
import { withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

const VALUE_BYTES = 10_240;
const POLL_MS = 250;

/** An erase that takes longer counts as unfinished. */
const PATIENCE_MS = 10 * 60_000;

interface Figures {
  erases: number;
  /** Until an erase has left every member. */
  longestEraseSeconds: number;
  writesPerSecond: number;
  longestWriteMs: number;
  failedWrites: number;
  newTerms: number;
}

const defaults = { 'data-mib': 100, writers: 16, seconds: 60, postgres: false, encrypted: false };

/** What writers notice of steady erases. */
export const erase = command(defaults, async (flags) => {
  const servers: PostgresServer[] = [];
  const env = { ...(flags.postgres ? await startPostgres(servers) : {}), ...(flags.encrypted ? newKeyFile() : {}) };
  const rows: Record<string, Figures> = {};
  const measure = async (cluster: RaftdbCluster): Promise<void> => {
    const client = new (await builtClient(projectFolder))({ endpoints: await cluster.urls() });
    try {
      await fill(client, flags['data-mib']);
      for (const [name, pauseMs] of Object.entries({ none: null, 'every 2 s': 2000, 'every 0.1 s': 100 })) {
        rows[name] = await writeBesideErases(cluster, client, { ...flags, pauseMs });
      }
    } finally {
      await client.close();
    }
  };
  await withRaftdb({ env }, measure).finally(() => Promise.all(servers.map((server) => server.stop())));
  process.exitCode = Number(Object.values(rows).some(({ failedWrites }) => failedWrites > 0));
  return { tables: { [`erases in ${flags['data-mib']} MiB of data`]: rows } };
});

/** The values are random, because Postgres compresses others. */
async function fill(client: RaftdbClient, mib: number): Promise<void> {
  for (let number = 0; number * VALUE_BYTES < mib * 2 ** 20; number += 1) {
    await client.put(`data/${number}`, crypto.getRandomValues(new Uint8Array(VALUE_BYTES)));
  }
}

/** The writers go on until the last erase has finished. */
async function writeBesideErases(
  cluster: RaftdbCluster,
  client: RaftdbClient,
  {
    writers,
    seconds,
    pauseMs,
  }: { readonly writers: number; readonly seconds: number; readonly pauseMs: number | null },
): Promise<Figures> {
  const [term, startMs] = [await cluster.term(), performance.now()];
  const load = { writes: 0, longestWriteMs: 0, failedWrites: 0, isOver: false };
  const write = async (_: unknown, writer: number): Promise<void> => {
    while (!load.isOver) {
      const beforeMs = performance.now();
      await client.put(`writer/${writer}`, load.writes).catch(() => (load.failedWrites += 1));
      load.writes += 1;
      load.longestWriteMs = Math.max(load.longestWriteMs, performance.now() - beforeMs);
    }
  };
  const writing = Array.from({ length: writers }, write);
  const erasing = pauseMs === null ? sleep(1000 * seconds, []) : eraseSteadily(client, 1000 * seconds, pauseMs);
  const tookMs = await erasing.finally(() => (load.isOver = true));
  await Promise.all(writing);
  return {
    erases: tookMs.length,
    longestEraseSeconds: Math.max(0, ...tookMs) / 1000,
    writesPerSecond: (1000 * load.writes) / (performance.now() - startMs),
    longestWriteMs: load.longestWriteMs,
    failedWrites: load.failedWrites,
    newTerms: (await cluster.term()) - term,
  };
}

/** @returns How long each erase took to leave every member. @throws Error if one does not. */
async function eraseSteadily(client: RaftdbClient, forMs: number, pauseMs: number): Promise<number[]> {
  const endMs = performance.now() + forMs;
  const erases: { readonly index: number; readonly sinceMs: number }[] = [];
  const tookMs: number[] = [];
  const scrubbed = new Map<string, number>();
  let polledMs = 0;
  while (performance.now() < endMs || tookMs.length < erases.length) {
    if (performance.now() < endMs && performance.now() >= (erases.at(-1)?.sinceMs ?? -Infinity) + pauseMs) {
      const key = `account/${erases.length}`;
      await client.put(key, 'personal');
      await client.delete(key);
      erases.push({ sinceMs: performance.now(), index: (await client.erase(key)).index });
    }
    if (performance.now() >= polledMs + POLL_MS) {
      polledMs = performance.now();
      const { storage } = await client.request<ClusterWarnings>('GET', '/cluster/warnings');
      storage.filter((each) => !each.hasRemnants).forEach((each) => scrubbed.set(each.member, each.erasedIndex));
      const through = scrubbed.size === 3 ? Math.min(...scrubbed.values()) : 0;
      const finished = erases.slice(tookMs.length).filter(({ index }) => index <= through);
      tookMs.push(...finished.map(({ sinceMs }) => performance.now() - sinceMs));
    }
    if (performance.now() > endMs + PATIENCE_MS) {
      throw new Error('an erase does not finish');
    }
    await sleep(Math.min(pauseMs, POLL_MS) / 4);
  }
  return tookMs;
}
