import { setTimeout as pause } from 'node:timers/promises';
import type { Series } from '../compare/client-program.js';
import { roundsInTurns } from '../load/block.js';
import { threadCpuUs, threadsOf } from '../processes.js';
import type { Subject } from '../subjects.js';
import { PARTS } from './paired-ratio.js';

/** All threads of the client and the three nodes, and then three of their main threads. */
export const cpuFigures = ['total', 'client', 'leader', 'follower'] as const;

/** Microseconds of CPU time per call. */
export type CpuSample = Readonly<Record<(typeof cpuFigures)[number], number>>;

/** Lets the subjects take turns. @returns For each one, samples of two blocks, which ran in opposite orders. */
export async function sampleCpu(subjects: readonly Subject[], block: Series, seconds: number): Promise<CpuSample[][]> {
  const samples = subjects.map((): CpuSample[] => []);
  const endMs = performance.now() + seconds * 1000;
  while (samples.some(({ length }) => length < PARTS) || performance.now() < endMs) {
    // Two rounds per subject complete the rotation of their order.
    const rounds = await roundsInTurns(subjects, 2 * subjects.length, (subject) => cpuByThread(subject, block));
    subjects.forEach((subject, index) => {
      const blocks = rounds[index] ?? [];
      while (blocks.length > 0) {
        samples[index]?.push(sampleOf(subject, blocks.splice(0, 2).flat(), 2 * block.calls));
      }
    });
  }
  return samples;
}

interface ThreadTime {
  readonly id: number;
  readonly us: number;
}

async function cpuByThread({ program, url, pids, system }: Subject, block: Series): Promise<ThreadTime[]> {
  const before = [pids.client, ...system.pids].flatMap(threadsOf).map((id) => ({ id, us: threadCpuUs(id) }));
  await program.runSeries(url, block);
  // The slower follower is still working when the last call returns.
  await pause(1);
  return before.map(({ id, us }) => ({ id, us: threadCpuUs(id) - us }));
}

function sampleOf({ pids }: Subject, times: readonly ThreadTime[], calls: number): CpuSample {
  const perCall = (some: readonly ThreadTime[]): number => some.reduce((sum, { us }) => sum + us, 0) / calls;
  const mainThread = (pid: number): number => perCall(times.filter(({ id }) => id === pid));
  return {
    total: perCall(times),
    client: mainThread(pids.client),
    leader: mainThread(pids.leader),
    follower: mainThread(pids.follower),
  };
}
