import type { ChildProcess } from 'node:child_process';
import { until } from '../eventually.js';

/**
 * Waits for a node that a test has started as a user would, for example from an archive.
 *
 * @throws Error with the output of `child` if it exits first.
 */
export function untilReady(url: string, child?: ChildProcess): Promise<void> {
  let output = '';
  child?.stdout?.on('data', (chunk: Buffer) => (output += chunk.toString()));
  child?.stderr?.on('data', (chunk: Buffer) => (output += chunk.toString()));
  return until(async () => {
    if (child !== undefined && (child.exitCode ?? child.signalCode) !== null) {
      throw new Error(`the node exited: ${output}`);
    }
    return (await fetch(`${url}/readyz`).catch(() => null))?.status === 200;
  }, `a ready node at ${url}`);
}
