import crypto from 'node:crypto';
import dns from 'node:dns/promises';
import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { Random } from '../../../../src/shared/lib/random.js';
import { simulatedFolder } from './kernel.js';
import type { Kernel } from './kernel.js';
import { replaceSockets } from './sockets.js';
import { replaceTimers } from './timers.js';

/** Leads everything that a node asks of its machine to a kernel, for the rest of this process. Call it before the server is loaded. */
export function replaceGlobals(kernel: () => Kernel, seed: () => number): void {
  replaceTimers(kernel);
  replaceSockets(kernel);
  replaceClocks(kernel);
  replaceRandomness(randomOfEvent(kernel, seed));
  replaceLookups(kernel);
  const rss = (): number => 0;
  Object.assign(process, { memoryUsage: Object.assign(() => ({ rss: 0, heapUsed: 0 }), { rss }) });
  syncBuiltinESMExports();
}

function replaceClocks(kernel: () => Kernel): void {
  const uptimeMs = (): number => kernel().current.uptimeMs();
  Date.now = () => kernel().current.dateMs();
  os.uptime = () => kernel().current.nowMs() / 1000;
  process.uptime = () => uptimeMs() / 1000;
  performance.now = uptimeMs;
  // Computation takes no virtual time.
  performance.eventLoopUtilization = () => ({ idle: uptimeMs(), active: 0, utilization: 0 });
  Object.defineProperty(performance, 'nodeTiming', { get: () => ({ idleTime: uptimeMs() }) });
}

function replaceRandomness(random: () => Random): void {
  Math.random = () => random().fraction();
  const randomBytes = (size: number): Buffer => Buffer.from(Array.from({ length: size }, () => random().uint32()));
  Object.assign(crypto, {
    randomBytes,
    randomInt: (first: number, second?: number) =>
      random().between(second === undefined ? { from: 0, until: first } : { from: first, until: second }),
    randomUUID: () =>
      randomBytes(16)
        .toString('hex')
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  });
}

/**
 * Each event draws from a generator of its own. Libraries draw when they are first loaded, and keep pools of random values, so a single
 * sequence would depend on the earlier runs of the process.
 */
function randomOfEvent(kernel: () => Kernel, seed: () => number): () => Random {
  let current = { key: 0, random: new Random(0) };
  return () => {
    const key = seed() + kernel().clock.eventCount;
    if (key !== current.key) {
      current = { key, random: new Random(key) };
    }
    return current.random;
  };
}

function replaceLookups(kernel: () => Kernel): void {
  const { readFile } = files;
  Object.assign(files, {
    readFile: (...[path, options]: Parameters<typeof readFile>) =>
      typeof path === 'string' && path.startsWith(simulatedFolder)
        ? Promise.resolve(Buffer.from(kernel().files.get(path) ?? ''))
        : readFile(path, options),
  });
  Object.assign(dns, {
    lookup: (name: string, { all = false } = {}) => {
      const found = kernel()
        .network.resolve(name)
        .map((address) => ({ address, family: 4 }));
      return Promise.resolve(all ? found : found[0]);
    },
  });
}
