import { expect } from '@jest/globals';
import type { Exclusion } from '../../../src/consensus/reports/raft-status.js';
import type { NodeProcess } from './node-process.js';

/** Starts a former member on its old data, and checks that it is never ready until it knows of its exclusion. */
export async function startExcluded(node: NodeProcess, exclusion: Exclusion): Promise<void> {
  const statuses = new Set<number>();
  node.start();
  await node.until(async () => {
    statuses.add((await node.json('/readyz')).status);
    return ((await node.json('/status')).body as { node: { exclusion: unknown } }).node.exclusion === exclusion;
  }, `aware of its exclusion (${exclusion})`);
  expect([...statuses]).toEqual([503]);
}
