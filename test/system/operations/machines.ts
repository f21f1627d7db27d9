import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { mainFile } from '../../support/cluster/build.js';
import { environmentWithoutSettings } from '../../support/cluster/launched-node.js';
import { Hosts, hostsEnvironment } from '../../support/cluster/named-cluster.js';
import { shippedNode } from '../../support/cluster/shipped-node.js';
import { assertOutput, stepsOf } from '../../support/documented-commands.js';
import type { Step } from '../../support/documented-commands.js';
import { until } from '../../support/eventually.js';
import { hostPrograms } from './host-programs.js';

export const hosts = ['host-01', 'host-02', 'host-03'];
const allHosts = [...hosts, 'host-04', 'host-05'];

/** The steps under a heading of a page in docs/operations. */
export function operation(page: string, heading: string): Step[] {
  return stepsOf(`docs/operations/${page}.md`, heading);
}

/**
 * The admin machine and the hosts of docs/operations/machines.md. Commands run as they are written, except that a host's
 * absolute paths lead into its folder. The host names resolve to loopback addresses.
 */
export class Machines {
  readonly folder = mkdtempSync(join(tmpdir(), 'raftdb-machines-'));
  /** With these variables, a process finds the programs and resolves the names. */
  readonly env: NodeJS.ProcessEnv;
  /** The scripts that {@link follow} has run. */
  readonly followed = new Set<string>();

  constructor() {
    const [home, bin] = [join(this.folder, 'admin'), join(this.folder, 'bin')];
    [home, bin].forEach((folder) => {
      mkdirSync(folder);
    });
    allHosts.forEach((host) => {
      this.prepare(host);
    });
    const programs = {
      ...hostPrograms,
      raftd: `exec '${shippedNode}' '${mainFile}' "$@"`,
      raftctl: `exec '${shippedNode}' '${resolve('packages/cli/dist/raftctl.js')}' "$@"`,
    };
    for (const [name, script] of Object.entries(programs)) {
      writeFileSync(join(bin, name), `#!/bin/sh\nset -e\n${script}\n`, { mode: 0o755 });
    }
    const names = new Hosts(this.folder);
    names.set(Object.fromEntries(allHosts.map((host) => [host, addressOf(host)])));
    writeFileSync(join(home, '.curlrc'), `noproxy = "*"\nresolve = "host-01:8091:${addressOf('host-01')}"\n`);
    writeFileSync(join(home, 'session'), '');
    this.env = {
      ...environmentWithoutSettings(),
      ...hostsEnvironment(names),
      PATH: `${bin}:${process.env.PATH ?? ''}`,
      HOME: home,
      HOSTS: this.folder,
    };
  }

  /**
   * Follows the path to production, up to the first backup.
   *
   * @param settings - Further lines of `raftdb.env`.
   */
  async install(...settings: readonly string[]): Promise<void> {
    const configuration = operation('machines', 'Configure the cluster');
    await this.follow(configuration.slice(0, 2));
    await this.run(...settings.map((line) => `echo '${line}' >> raftdb.env`));
    await this.follow([
      ...configuration.slice(2),
      ...operation('machines', 'Start the nodes'),
      ...operation('backups', 'Create a key'),
      ...operation('backups', 'Back up on machines'),
      ...operation('backups', 'Save the secrets of machines'),
    ]);
  }

  /**
   * Runs steps, and asserts that they print what the manual shows.
   *
   * @param values - For placeholders such as `REVISION`.
   * @returns The standard output of the last step.
   */
  async follow(steps: readonly Step[], values: Readonly<Record<string, string | number>> = {}): Promise<string> {
    let last = '';
    for (const step of steps) {
      const { stdout, stderr } = await this.shell(
        step.script.replace(/\b[A-Z]+\b/g, (word) => String(values[word] ?? word)),
      );
      assertOutput(step, stdout + stderr);
      this.followed.add(step.script);
      last = stdout.trimEnd();
    }
    return last;
  }

  /** Runs lines on the admin machine. @returns Their standard output. @throws if one fails. */
  async run(...lines: readonly string[]): Promise<string> {
    return (await this.shell(lines.join('\n'))).stdout.trimEnd();
  }

  /** Kills the hosts' nodes, and leaves their data. */
  async kill(...names: readonly string[]): Promise<void> {
    for (const folder of names.map((host) => join(this.folder, host))) {
      for (const file of readdirSync(folder).filter((name) => name.endsWith('.pid'))) {
        process.kill(Number(readFileSync(join(folder, file), 'utf8')), 'SIGKILL');
        await until(() => !existsSync(join(folder, file)));
      }
    }
  }

  /** Replaces the hosts with new ones, which are prepared but have no other files. */
  async lose(...names: readonly string[]): Promise<void> {
    await this.kill(...names);
    for (const host of names) {
      rmSync(join(this.folder, host), { recursive: true });
      this.prepare(host);
    }
  }

  async destroy(): Promise<void> {
    await this.kill(...allHosts);
    rmSync(this.folder, { recursive: true, force: true });
  }

  private prepare(host: string): void {
    for (const folder of ['etc/raftdb', 'etc/systemd/system', 'opt/raftdb', 'var/lib/raftdb']) {
      mkdirSync(join(this.folder, host, folder), { recursive: true });
    }
  }

  /** The file `session` carries the working directory and the exported variables over, as one terminal would. */
  private shell(commands: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const script = [
      '. ~/session',
      // In a terminal, a loop only ends there, and the reader sees the error.
      commands.replace(/(?<=[\s'=:])\/(?=etc\/|opt\/|var\/lib\/)/g, '').replaceAll('|| break', '|| exit'),
      `{ export -p; echo "cd '$PWD'"; } > ~/session.$$ && mv ~/session.$$ ~/session`,
    ].join('\n');
    return new Promise((resolve, reject) => {
      const options = { env: this.env, cwd: this.env.HOME };
      execFile('bash', ['--norc', '-eo', 'pipefail', '-c', script], options, (error, stdout, stderr) => {
        if (error === null) {
          resolve({ stdout, stderr });
        } else {
          reject(new Error(`${commands}\nends with ${String(error.code)}: ${stdout}${stderr}`));
        }
      });
    });
  }
}

/** The manual's ports are fixed, so each test process has a network of its own. */
function addressOf(host: string): string {
  return `127.${64 + ((process.pid >> 8) & 0x7f)}.${process.pid & 0xff}.${allHosts.indexOf(host) + 1}`;
}
