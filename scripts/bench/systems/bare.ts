import { fork } from 'node:child_process';
import type { ChildProcess, ForkOptions } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sqliteAddon } from '../../../src/storage/sqlite/sqlite-addon.js';
import { bareDialect } from '../load/requests.js';
import { scratchFolder } from '../scratch-folder.js';
import type { System } from './system.js';

const START_TIMEOUT_MS = 60_000;

const programs = { 'node:http': './bare-server.mjs', NestJS: './nest-server.mjs' };

interface Server {
  readonly child: ChildProcess;
  readonly port: number;
}

/** A server without consensus or a disk, in a process of its own. @param execPath - The Node.js that runs it. */
export async function startBare(name: keyof typeof programs, execPath: string): Promise<System> {
  return systemOf(name, [await startServer(programs[name], [], { execPath })]);
}

/** Three processes that only replicate and store each write. The leader's process id comes first. */
export async function startFloor(): Promise<System> {
  const folder = scratchFolder('floor-');
  const start = (file: string, ports: readonly string[] = []): Promise<Server> =>
    startServer('./floor-node.mjs', [join(folder, file), ...ports], {
      env: { ...process.env, SQLITE_ADDON: sqliteAddon() },
    });
  const followers = await Promise.all([start('follower1'), start('follower2')]);
  const ports = followers.map(({ port }) => String(port));
  return systemOf('floor', [await start('leader', ports), ...followers]);
}

async function startServer(program: string, args: readonly string[], options: ForkOptions): Promise<Server> {
  const child = fork(fileURLToPath(new URL(program, import.meta.url)), args, { ...options, execArgv: [] });
  const [port] = (await once(child, 'message', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })) as [number];
  return { child, port };
}

/** Only the first server takes requests. */
function systemOf(name: string, servers: readonly [Server, ...Server[]]): System {
  return {
    name,
    dialect: bareDialect,
    urls: () => Promise.resolve([`http://127.0.0.1:${servers[0].port}`]),
    pids: servers.flatMap(({ child }) => child.pid ?? []),
    async stop() {
      for (const { child } of servers) {
        const ended = once(child, 'exit');
        child.disconnect();
        await ended;
      }
    },
  };
}
