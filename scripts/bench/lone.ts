import { setTimeout as pause } from 'node:timers/promises';
import { commandOfParts } from './command.js';
import type { Findings } from './command.js';
import type { Series } from './compare/client-program.js';
import { atLeast, atMost, mean, median } from './figures.js';
import { roundsInTurns } from './load/block.js';
import { threadCpuUs, threadsOf, threadUsage } from './processes.js';
import { withSubjects } from './subjects.js';
import type { Subject } from './subjects.js';

const COLD_WRITES = 1000;
const BLOCKS = 10;
/** Longer than a node collects changes for a busy watcher. */
const WATCH_PAUSE_MS = 30;
/** For the compiler and the garbage collector to finish after the last write. */
const SETTLE_MS = 5000;

const defaults = { from: '', 'warm-after': 10_000, calls: 1000, seconds: 10 };

type Flags = typeof defaults;
type Rows = Record<string, Record<'perSecond' | 'p50Ms', number>>;

/** What one call at a time costs, and what a node costs without any. */
export const lone = commandOfParts({ writes, lock, watch, idle }, defaults);

function writes({ from, calls, 'warm-after': warmAfter }: Flags): Promise<Required<Findings>> {
  return withSubjects({ from, beside: ['raftdb by node:http', 'floor'] }, async (subjects) => {
    const cold = await measure(subjects, { group: 'put', calls: COLD_WRITES });
    await warmUp(subjects, { group: 'put', calls: warmAfter - COLD_WRITES });
    const warm = await measure(subjects, { group: 'put', calls });
    const tables = {
      [`first ${COLD_WRITES} writes`]: cold,
      [`writes after ${Math.max(COLD_WRITES, warmAfter)}`]: warm,
    };
    const goals = Object.entries(tables).map(([name, rows]) =>
      atLeast(0.8, `${name}: the floor's rate`, ratioOf(rows, 'floor', 'perSecond')),
    );
    return { tables, goals };
  });
}

function lock({ from, calls }: Flags): Promise<Required<Findings>> {
  return withSubjects({ from, beside: ['npm etcd3'] }, async (subjects) => {
    await warmUp(subjects, { group: 'lock', calls });
    const rows = await measure(subjects, { group: 'lock', calls });
    return {
      tables: { 'uncontended lock cycles': rows },
      goals: [atLeast(1.5, "lock cycles: etcd3's rate", ratioOf(rows, 'npm etcd3', 'perSecond'))],
    };
  });
}

function watch({ from, calls }: Flags): Promise<Required<Findings>> {
  return withSubjects({ from, beside: ['npm etcd3'] }, async (subjects) => {
    await warmUp(subjects, { group: 'watch', calls });
    const tables = {
      'put to watcher': await measure(subjects, { group: 'watch', calls }),
      'put to watcher after a pause': await measure(subjects, {
        group: 'watch',
        calls: calls / 10,
        pauseMs: WATCH_PAUSE_MS,
      }),
    };
    const goals = Object.entries(tables).map(([name, rows]) =>
      atLeast(1.2, `${name}: etcd3's speed at p50`, 1 / ratioOf(rows, 'npm etcd3', 'p50Ms')),
    );
    return { tables, goals };
  });
}

function idle({ from, seconds }: Flags): Promise<Required<Findings>> {
  return withSubjects({ from, beside: [] }, async (subjects) => {
    await warmUp(subjects, { group: 'put', calls: 100 });
    await pause(SETTLE_MS);
    const nodes = subjects.flatMap(({ name, pids }) =>
      (['leader', 'follower'] as const).map(
        async (role) => [`${name}, ${role}`, await idleUsage(pids[role], seconds)] as const,
      ),
    );
    const rows = Object.fromEntries(await Promise.all(nodes));
    return {
      tables: { 'idle, all threads': rows },
      goals: [atMost(1, 'CPU of an idle leader: 1 % of a core', rows['raftdb, leader']?.cpuPercent ?? NaN)],
    };
  });
}

async function idleUsage(pid: number, seconds: number): Promise<Record<'cpuPercent' | 'wakeUpsPerSecond', number>> {
  const threads = threadsOf(pid);
  const before = threadUsage(threads);
  await pause(seconds * 1000);
  const after = threadUsage(threads);
  return {
    cpuPercent: (after.cpuUs - before.cpuUs) / seconds / 10_000,
    wakeUpsPerSecond: (after.wakeUps - before.wakeUps) / seconds,
  };
}

async function warmUp(subjects: readonly Subject[], series: Series): Promise<void> {
  console.log(`${series.group}: warming up ...`);
  await Promise.all(subjects.map(({ program, url }) => program.runSeries(url, series)));
}

/** Makes the calls in alternating blocks. The processor times are those of the main threads, per call. */
async function measure(subjects: readonly Subject[], series: Series): Promise<Rows> {
  const calls = Math.ceil(series.calls / BLOCKS);
  const results = await roundsInTurns(subjects, BLOCKS, async ({ program, url, pids }) => {
    const read = (): number[] => Object.values(pids).map(threadCpuUs);
    const before = read();
    const latenciesMs = await program.runSeries(url, { ...series, calls });
    return { latenciesMs, cpuUs: read().map((us, role) => (us - (before[role] ?? NaN)) / calls) };
  });
  const rows = subjects.map(({ name, pids }, index) => {
    const blocks = results[index] ?? [];
    const latenciesMs = blocks.flatMap((block) => block.latenciesMs);
    const cpu = Object.keys(pids).map(
      (role, at) => [`${role}CpuUs`, mean(blocks.map(({ cpuUs }) => cpuUs[at] ?? NaN))] as const,
    );
    return [
      name,
      { perSecond: 1000 / mean(latenciesMs), p50Ms: median(latenciesMs), ...Object.fromEntries(cpu) },
    ] as const;
  });
  return Object.fromEntries(rows);
}

function ratioOf(rows: Rows, other: string, figure: keyof Rows[string]): number {
  return (rows.raftdb?.[figure] ?? NaN) / (rows[other]?.[figure] ?? NaN);
}
