import { execFile, spawn } from 'node:child_process';
import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { postgresProgram, serverUser } from './postgres-program.js';

/** A standby continues this line with other words than a primary. */
const READY = 'database system is ready to accept';

/** Where a server has its data and who may use it. */
export interface ServerPlan {
  readonly folder: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  /** As `name=value`. */
  readonly settings: readonly string[];
  /** An `nsenter` command that puts the server into other namespaces. */
  readonly launcher?: readonly string[];
  /** Receives the log of the server. */
  readonly logFile?: string;
}

/** A Postgres server that runs as a child of this process. It can be stopped and started on the same data. */
export class PostgresProcess {
  private child: ChildProcess | null = null;

  constructor(private readonly plan: ServerPlan) {}

  /** Starts the server, after making its data where there are none. Resolves when it takes connections. */
  async start(): Promise<void> {
    const { folder, port, settings, logFile } = this.plan;
    if (!existsSync(join(folder, 'data', 'PG_VERSION'))) {
      await this.initialise();
    }
    const all = ['listen_addresses=127.0.0.1', 'unix_socket_directories=', ...settings];
    const args = ['-D', join(folder, 'data'), '-p', String(port), ...all.flatMap((one) => ['-c', one])];
    // In a group of its own the server does not get the terminal's Ctrl-C before the nodes have stopped.
    const detached = process.platform !== 'win32';
    const child = this.spawnServer(args, { detached, stdio: ['ignore', 'ignore', 'pipe'] });
    const killWithParent = (): void => void child.kill('SIGQUIT');
    process.once('exit', killWithParent);
    child.once('exit', () => process.removeListener('exit', killWithParent));
    if (logFile !== undefined) {
      child.stderr?.on('data', (chunk: string) => {
        appendFileSync(logFile, chunk);
      });
    }
    this.child = child;
    await ready(child);
  }

  /** Stops the server in order (`SIGINT`), or as a crash does (`SIGQUIT`). Resolves when it has ended. */
  async stop(signal: 'SIGINT' | 'SIGQUIT' = 'SIGINT'): Promise<void> {
    const { child } = this;
    this.child = null;
    if (child?.exitCode === null && child.signalCode === null) {
      const ended = new Promise((resolve) => child.once('exit', resolve));
      child.kill(signal);
      await ended;
    }
  }

  private spawnServer(args: readonly string[], options: SpawnOptions): ChildProcess {
    const [launcher, ...flags] = this.plan.launcher ?? [];
    const user = serverUser();
    if (launcher === undefined) {
      return spawn(postgresProgram('postgres'), args, { ...user, ...options });
    }
    // Entering a namespace needs the privileges that the server must not have.
    const asUser = user === null ? [] : [`--setuid=${user.uid}`, `--setgid=${user.gid}`];
    return spawn(launcher, [...flags, ...asUser, postgresProgram('postgres'), ...args], options);
  }

  private async initialise(): Promise<void> {
    const { folder, user, password } = this.plan;
    const data = join(folder, 'data');
    const passwordFile = join(folder, 'password');
    mkdirSync(data, { recursive: true });
    writeFileSync(passwordFile, password);
    // The way to the data must be open to the user that the server runs as.
    chmodSync(folder, 0o755);
    const owner = serverUser();
    if (owner !== null) {
      chownSync(data, owner.uid, owner.gid);
      chownSync(passwordFile, owner.uid, owner.gid);
    }
    const access = [`--username=${user}`, `--pwfile=${passwordFile}`, '--auth=scram-sha-256'];
    const args = [`--pgdata=${data}`, ...access, '--no-sync', '--encoding=UTF8', '--locale=C'];
    await promisify(execFile)(postgresProgram('initdb'), args, { ...owner });
    rmSync(passwordFile);
  }
}

/** Resolves when the server takes connections. @throws Error with what it wrote, if it ends before. */
function ready(server: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let output = '';
    server.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
      // The server goes on writing for as long as it runs.
      output = `${output}${chunk}`.slice(-10_000);
      if (output.includes(READY)) {
        resolve();
      }
    });
    server.once('error', reject);
    server.once('close', (code) => {
      reject(new Error(`${server.spawnfile} ended with exit code ${String(code)}: ${output}`));
    });
  });
}
