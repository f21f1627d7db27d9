import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

export type Counts = Record<string, number>;

/** The variables with which a process offers its counters in a folder. */
export function countingEnvironment(folder: string): Record<string, string> {
  return { BENCH_COUNTERS: folder, NODE_OPTIONS: `--import=${new URL('counting-preload.mjs', import.meta.url).href}` };
}

/** Runs `work` twice, because counting callbacks allocates. @returns For each process, the counts of one run. */
export async function countDuring(
  folder: string,
  pids: readonly number[],
  work: () => Promise<unknown>,
): Promise<Counts[]> {
  const counts = pids.map((): Counts => ({}));
  for (const counter of ['allocations', 'callbacks']) {
    const sockets = pids.map((pid) => connect(join(folder, String(pid))));
    sockets.forEach((socket) => socket.write(counter));
    await Promise.all(sockets.map((socket) => once(socket, 'readable')));
    await work();
    const results = await Promise.all(sockets.map((socket) => json(socket.end())));
    counts.forEach((each, index) => Object.assign(each, results[index]));
  }
  return counts;
}
