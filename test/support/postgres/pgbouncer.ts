import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../ports.js';

const debianProgram = '/usr/sbin/pgbouncer';
export const pgBouncerProgram = process.env.PGBOUNCER ?? (existsSync(debianProgram) ? debianProgram : 'pgbouncer');

/** A PgBouncer process in front of one database. */
export class PgBouncer {
  private constructor(
    readonly url: string,
    private readonly child: ChildProcess,
    private readonly folder: string,
  ) {}

  /** @param settings - Lines of the section `[pgbouncer]`. */
  static async start(serverUrl: string, settings: readonly string[]): Promise<PgBouncer> {
    const url = new URL(serverUrl);
    const [port = 0] = await freePorts(1);
    const folder = mkdtempSync(join(tmpdir(), 'raftdb-pgbouncer-'));
    chmodSync(folder, 0o755);
    const target = `host=${url.hostname} port=${url.port} user=${url.username} password=${url.password}`;
    const listener = ['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir =', 'auth_type = any'];
    const file = join(folder, 'pgbouncer.ini');
    writeFileSync(file, ['[databases]', `* = ${target}`, '[pgbouncer]', ...listener, ...settings, ''].join('\n'));
    // PgBouncer refuses to run as root.
    const user = process.getuid?.() === 0 ? ['--user', 'nobody'] : [];
    const child = spawn(pgBouncerProgram, [...user, file], { stdio: ['ignore', 'ignore', 'pipe'] });
    await new Promise<void>((resolve, reject) => {
      let output = '';
      child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
        output = `${output}${chunk}`.slice(-10_000);
        if (output.includes('process up')) {
          resolve();
        }
      });
      child.once('error', reject).once('close', () => {
        reject(new Error(`PgBouncer exited: ${output}`));
      });
    });
    url.port = String(port);
    return new PgBouncer(url.href, child, folder);
  }

  /** `PAUSE`: sessions that exist continue, and new ones wait for {@link resume}. */
  pause(): void {
    this.child.kill('SIGUSR1');
  }

  /** Stops the process, so that all sessions wait for {@link resume}. */
  freeze(): void {
    this.child.kill('SIGSTOP');
  }

  resume(): void {
    this.child.kill('SIGCONT');
    this.child.kill('SIGUSR2');
  }

  async stop(): Promise<void> {
    const exited = once(this.child, 'exit');
    this.child.kill('SIGKILL');
    await exited;
    rmSync(this.folder, { recursive: true, force: true });
  }
}
