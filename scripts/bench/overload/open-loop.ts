import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { RaftdbClient } from '../../../packages/client/src/index.js';
import { at } from '../../../src/shared/lib/assert.js';
import { projectFolder } from '../../../test/support/cluster/build.js';
import { Failpoints } from '../../../test/support/cluster/failpoints.js';
import { builtClient } from '../built-client.js';
import { readNames, wholeNumber } from '../command.js';
import type { Findings } from '../command.js';
import { programIn } from '../compare/builds.js';
import { atLeast, atMost, median } from '../figures.js';
import { scratchFolder } from '../scratch-folder.js';
import { withRaftdb } from '../systems/raftdb.js';
import { clientCaller, restCaller, writeKinds } from './callers.js';
import type { Caller, WriteKind } from './callers.js';

export const openLoopDefaults = {
  from: '',
  times: 4,
  'load-seconds': 45,
  writes: writeKinds.join(','),
  callers: 'client,rest',
  'disk-ms': '800,0',
  clients: 1,
  'timeout-ms': 0,
};

type Flags = typeof openLoopDefaults;

const CAPACITY_SECONDS = 8;
const TICK_MS = 5;

/** A load that is further behind its schedule skips calls, so that this process still reads responses and renews its leases. */
const CATCH_UP_MS = 50;

interface Setup {
  readonly diskMs: number;
  readonly through: 'client' | 'rest';
  readonly kind: WriteKind;
}

/** Rates are writes per second. `early` is the first third of the load, and `late` the last. */
type Figures = Record<'capacity' | 'offered' | 'early' | 'late' | 'refused' | 'lateRefusalMs' | 'unknown', number>;

/** Offers a multiple of a cluster's capacity, whatever becomes of the earlier calls. Each load gets a new cluster. */
export async function openLoop(flags: Flags): Promise<Required<Findings>> {
  const rows: Record<string, Figures & { readonly lostLeases: number }> = {};
  for (const diskMs of flags['disk-ms'].split(',').map((text) => wholeNumber('disk-ms', text))) {
    for (const through of readNames(flags.callers, ['client', 'rest'])) {
      for (const kind of readNames(flags.writes, writeKinds)) {
        const name = `${kind}, ${through}, disk +${diskMs} ms`;
        console.log(`${name} ...`);
        rows[name] = await measure({ diskMs, through, kind }, flags);
      }
    }
  }
  const goals = Object.entries(rows).flatMap(([name, { early, late, unknown, refused, lostLeases }]) => [
    atLeast(0.8, `${name}: late by early`, late / early),
    atMost(0.01, `${name}: unknown outcomes by all failures`, unknown / (unknown + refused)),
    atMost(0, `${name}: lost locks and leases`, lostLeases),
  ]);
  return { tables: { [`writes a second at ${flags.times} times the capacity`]: rows }, goals };
}

async function measure({ diskMs, through, kind }: Setup, flags: Flags): Promise<Figures & { lostLeases: number }> {
  const checkout = flags.from || projectFolder;
  const Client = await builtClient(checkout);
  const failpoints = new Failpoints(join(scratchFolder(), 'nodes'));
  const program = programIn(checkout);
  const env = diskMs > 0 ? { ...failpoints.environment, CHAOS_PROGRAM: program } : {};
  return withRaftdb({ program, env }, async (cluster) => {
    const endpoints = await cluster.urls();
    const timeoutMs = flags['timeout-ms'] || undefined;
    const clients = Array.from(
      { length: flags.clients },
      () => new Client({ endpoints, timeoutMs, batching: kind === 'batches' }),
    );
    const caller =
      through === 'client'
        ? clientCaller(kind, clients)
        : restCaller(kind, new URL(endpoints[0] ?? ''), timeoutMs === undefined ? '' : `?timeout=${timeoutMs}ms`);
    const signals = await holdLockAndLease(at(clients, 0));
    await failpoints.arm({ place: 'log.commit', when: 'before', skip: 0, action: { kind: 'slow', ms: diskMs } });
    const capacity = await capacityOf(caller);
    const figures = await offer(caller, { rate: flags.times * capacity, seconds: flags['load-seconds'] });
    const lostLeases = signals.filter(({ aborted }) => aborted).length;
    await failpoints.disarm();
    await Promise.all([caller.close(), ...clients.map((client) => client.close())]);
    return { capacity, ...figures, lostLeases };
  });
}

/** @returns Signals that abort when they are lost. */
async function holdLockAndLease(client: RaftdbClient): Promise<readonly AbortSignal[]> {
  const lease = await client.lease('10s');
  return new Promise((resolve) => {
    void client.elect('bench/lock', { ttl: '10s' }, ({ signal }) => {
      resolve([lease.signal, signal]);
      return pause(2 ** 30, undefined, { signal });
    });
  });
}

/** The writes per second of calls that wait for their responses, after as long a warm-up. */
async function capacityOf(caller: Caller): Promise<number> {
  const fromMs = performance.now() + CAPACITY_SECONDS * 1000;
  const untilMs = fromMs + CAPACITY_SECONDS * 1000;
  let completed = 0;
  const keepCalling = async (): Promise<void> => {
    while (performance.now() < untilMs) {
      const outcome = await caller.call();
      completed += Number(outcome === 'completed' && performance.now() >= fromMs && performance.now() < untilMs);
    }
  };
  await Promise.all(Array.from({ length: caller.concurrency }, keepCalling));
  return (completed * caller.callSize) / CAPACITY_SECONDS;
}

async function offer(
  caller: Caller,
  { rate, seconds }: Record<'rate' | 'seconds', number>,
): Promise<Omit<Figures, 'capacity'>> {
  const counts = { offered: 0, early: 0, late: 0, refused: 0, unknown: 0 };
  const lateRefusalsMs: number[] = [];
  const startMs = performance.now();
  const thirdAt = (ms: number): number => Math.floor((3 * (ms - startMs)) / (seconds * 1000));
  const call = async (): Promise<void> => {
    const calledMs = performance.now();
    const outcome = await caller.call();
    if (outcome === 'unsent') {
      return;
    }
    const nowMs = performance.now();
    counts.offered += 1;
    if (outcome !== 'completed') {
      counts[outcome] += 1;
    }
    counts.early += Number(outcome === 'completed' && thirdAt(nowMs) === 0);
    counts.late += Number(outcome === 'completed' && thirdAt(nowMs) === 2);
    if (outcome === 'refused' && thirdAt(nowMs) === 2) {
      lateRefusalsMs.push(nowMs - calledMs);
    }
  };
  const open = new Set<Promise<unknown>>();
  for (let dueMs = startMs; thirdAt(performance.now()) < 3;) {
    const nowMs = performance.now();
    for (dueMs = Math.max(dueMs, nowMs - CATCH_UP_MS); dueMs <= nowMs; dueMs += (1000 * caller.callSize) / rate) {
      const ended: Promise<unknown> = call().then(() => open.delete(ended));
      open.add(ended);
    }
    await pause(TICK_MS);
  }
  await Promise.all(open);
  const perSecond = (count: number): number => (count * caller.callSize) / seconds;
  return {
    offered: perSecond(counts.offered),
    early: perSecond(3 * counts.early),
    late: perSecond(3 * counts.late),
    refused: perSecond(counts.refused),
    lateRefusalMs: median(lateRefusalsMs),
    unknown: perSecond(counts.unknown),
  };
}
