import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { bareDialect } from '../load/requests.js';
import type { System } from './system.js';

const START_TIMEOUT_MS = 60_000;

const programs = { 'node:http': './bare-server.mjs', NestJS: './nest-server.mjs' };

/** A server without consensus or a disk, in a process of its own. @param execPath - The Node.js that runs it. */
export async function startBare(
  name: keyof typeof programs = 'node:http',
  execPath = process.execPath,
): Promise<System> {
  const child = fork(fileURLToPath(new URL(programs[name], import.meta.url)), { execPath, execArgv: [] });
  const [port] = (await once(child, 'message', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })) as [number];
  return {
    name,
    dialect: bareDialect,
    nodeCount: 1,
    urls: () => Promise.resolve([`http://127.0.0.1:${port}`]),
    pids: child.pid === undefined ? [] : [child.pid],
    async stop() {
      const ended = once(child, 'exit');
      child.disconnect();
      await ended;
    },
  };
}
