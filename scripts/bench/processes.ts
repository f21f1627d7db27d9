import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';

/** Linux counts the processor time of a process in hundredths of a second. */
const TICK_US = 10_000;

/** Processor time that the processes have used together, in microseconds; NaN without /proc or without processes. */
export function cpuTimeUs(pids: readonly number[]): number {
  const ticks = pids.map((pid) => {
    // utime and stime are fields 14 and 15.
    const fields = statusFields(pid);
    return Number(fields[11]) + Number(fields[12]);
  });
  return ticks.length === 0 ? NaN : ticks.reduce((sum, each) => sum + each, 0) * TICK_US;
}

/** The thread ids of a process. That of its main thread is the process id. */
export function threadsOf(pid: number): number[] {
  return existsSync(`/proc/${pid}/task`) ? readdirSync(`/proc/${pid}/task`).map(Number) : [pid];
}

/** The exact processor time of a thread; NaN without /proc. */
export function threadCpuUs(id: number): number {
  return parseInt(textOf(`/proc/${id}/task/${id}/schedstat`)) / 1000;
}

/** The processor time of threads, and how often they have slept and woken; NaN without /proc. */
export function threadUsage(threads: readonly number[]): Record<'cpuUs' | 'wakeUps', number> {
  const total = (figureOf: (id: number) => number): number => threads.reduce((sum, id) => sum + figureOf(id), 0);
  const wakeUps = (id: number): number =>
    Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(textOf(`/proc/${id}/task/${id}/status`))?.[1]);
  return { cpuUs: total(threadCpuUs), wakeUps: total(wakeUps) };
}

/** Of a process in MiB; NaN without /proc. */
export interface Memory {
  readonly resident: number;
  /** Without the pages of mapped files. */
  readonly own: number;
  /** The highest resident memory since its start. */
  readonly peak: number;
}

export function memoryOf(pid: number): Memory {
  const text = textOf(`/proc/${pid}/status`);
  const mib = (field: string): number => Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(text)?.[1]) / 1024;
  return { resident: mib('VmRSS'), own: mib('RssAnon'), peak: mib('VmHWM') };
}

/** Lets `peak` start again from the current resident memory. */
export function resetPeak(pid: number): void {
  if (existsSync(`/proc/${pid}/clear_refs`)) {
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
  }
}

/** NaN without /proc. */
export function processGroupOf(pid: number): number {
  return Number(statusFields(pid)[2]);
}

/** From the third on: the second field is the name of the program in parentheses, and may hold spaces. */
function statusFields(pid: number): string[] {
  const stat = textOf(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Empty if the file cannot be read. */
export function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
