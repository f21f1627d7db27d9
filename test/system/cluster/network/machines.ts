import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';
import { at } from '../../../../src/shared/lib/assert.js';
import { mainFile } from '../../../support/cluster/build.js';
import { environmentWithoutSettings } from '../../../support/cluster/launched-node.js';
import { linkTrial, Machine } from '../../../support/cluster/linked-machines.js';
import { until } from '../../../support/eventually.js';
import { hasProgram, mayRun } from '../../../support/optional.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

export const mayLinkMachines = hasProgram('ip', ['-V']) && mayRun('unshare', ['--mount', ...linkTrial]);

/** Gives a program its own hosts file. */
const withHosts = ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"'];

/** A program on one of the machines. */
export class Program {
  output = '';
  readonly exitCode: Promise<unknown>;

  constructor(private readonly child: ChildProcessWithoutNullStreams) {
    [child.stdout, child.stderr].forEach((pipe) => pipe.on('data', (chunk) => (this.output += String(chunk))));
    this.exitCode = once(child, 'close').then(([code]: unknown[]) => code);
  }

  async says(text: string): Promise<void> {
    await until(() => this.output.includes(text) || this.child.exitCode !== null, `the output "${text}"`);
    if (!this.output.includes(text)) {
      throw new Error(`it has ended: ${this.output}`);
    }
  }

  ready(): Promise<void> {
    return this.says('ready: requests are answered');
  }

  async stop(): Promise<void> {
    this.child.kill();
    await this.exitCode;
  }
}

/** Four new machines for each test, with the public addresses 192.0.2.1 to 192.0.2.4 and no route to anything else. */
export class Machines {
  folder = '';
  private all: Machine[] = [];
  private programs: Program[] = [];

  constructor() {
    beforeEach(async () => {
      this.folder = temporaryFolder();
      this.all = await Machine.group(4);
      this.setHosts('');
    });
    afterEach(async () => {
      await Promise.all(this.programs.splice(0).map((program) => program.stop()));
      this.all.forEach((machine) => {
        machine.remove();
      });
    });
  }

  /** Writes the hosts file of all machines. */
  setHosts(lines: string): void {
    writeFileSync(join(this.folder, 'hosts'), `127.0.0.1 localhost\n${lines}`);
  }

  start(number: number, command: readonly string[], env: Readonly<Record<string, string>> = {}): Program {
    const [first = '', ...rest] = [
      ...at(this.all, number - 1).launcher,
      ...withHosts,
      join(this.folder, 'hosts'),
      ...command,
    ];
    const program = new Program(spawn(first, rest, { env: { ...environmentWithoutSettings(), ...env } }));
    this.programs.push(program);
    return program;
  }

  /** Starts a node that advertises the address of its machine. Later flags override that. */
  node(number: number, ...flags: readonly string[]): Program {
    const host = `192.0.2.${number}`;
    const own = { RAFTDB_ID: `n${number}`, RAFTDB_HADDR: `${host}:8091`, RAFTDB_RADDR: `${host}:8089` };
    return this.start(number, [process.execPath, mainFile, ...flags, join(this.folder, `n${number}`)], own);
  }

  /** @returns The body and, after a space, the status; or `unreachable`. */
  curl(number: number, ...args: readonly string[]): Promise<string> {
    return at(this.all, number - 1)
      .run('curl', '--silent', '--noproxy', '*', '--max-time', '30', '--write-out', ' %{http_code}', ...args)
      .catch(() => 'unreachable');
  }

  run(number: number, ...command: readonly string[]): Promise<string> {
    return at(this.all, number - 1).run(...command);
  }
}
