import { measureMemory } from 'node:vm';

/**
 * The parts of its memory from which a node acts.
 *
 * - `high`: it collects garbage early and compacts its records.
 * - `critical`: it gives up backups that keep old values in memory.
 */
const pressureLevels = { high: 0.7, critical: 0.97 } as const;

/** Whether the resident memory of this process has reached a level. This never decides the result of a command. */
export function isMemoryPressure(level: keyof typeof pressureLevels, memoryBytes: number): boolean {
  return process.memoryUsage.rss() >= memoryBytes * pressureLevels[level];
}

/**
 * Collects the garbage of the main thread in small steps. V8 does not know the node's limit for memory outside the heap.
 *
 * An eager measurement is Node's only way to start an incremental collection: `gc()` would block for a large heap.
 */
export async function collectGarbage(): Promise<void> {
  // oxlint-disable-next-line typescript/unbound-method -- It is only put back.
  const { emitWarning } = process;
  // The first call warns that the function is experimental, which would break a log in JSON.
  process.emitWarning = (): void => undefined;
  const measured = measureMemory({ execution: 'eager' });
  process.emitWarning = emitWarning;
  await measured;
}
