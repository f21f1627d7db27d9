import { Worker } from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';

/**
 * Starts a worker thread from a compiled file beside the calling module. A source file that is compiled on the fly cannot start as a
 * worker, so its caller gets the file in `dist`.
 */
export function startThread(file: string, callerUrl: string, options: WorkerOptions): Worker {
  const url = callerUrl.endsWith('.ts') ? new URL(`../../../dist/${file}`, import.meta.url) : new URL(file, callerUrl);
  // A thread inherits the flags of the process, and cannot start from a file if --input-type is among them.
  const flags = process.execArgv.some((flag) => flag.startsWith('--input-type')) ? { execArgv: [] } : {};
  return new Worker(url, { ...options, ...flags });
}
