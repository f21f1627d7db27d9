import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { mainFile } from '../../support/cluster/build.js';
import { environmentWithoutSettings } from '../../support/cluster/launched-node.js';
import { Hosts, hostsEnvironment } from '../../support/cluster/named-cluster.js';
import { NodeProcess } from '../../support/cluster/node-process.js';
import { shippedNode } from '../../support/cluster/shipped-node.js';
import { programOf, runOnCopy, turnsOf } from '../../support/operations/page.js';
import type { Block, Turn } from '../../support/operations/page.js';

const hostsMax = 20;

/** The command line as it is built. */
const raftctl = fileURLToPath(new URL('../../../packages/cli/dist/raftctl.js', import.meta.url));

/** A machine of the page: a home folder, an address of the loopback network, and the node that runs there. */
export class Machine extends NodeProcess {
  constructor(
    name: string,
    ip: string,
    readonly home: string,
    env: Readonly<Record<string, string>>,
  ) {
    super({ id: name, http: `${ip}:8091`, raft: `${ip}:8089`, folder: join(home, '..') }, [], [], env);
  }

  private words: readonly string[] = [];

  override startAs(words: readonly string[]): void {
    this.words = words;
    super.startAs(words);
  }

  /** What systemd does with the node: it gets its signal, and the same arguments again. */
  async restart(): Promise<void> {
    if ((await this.stop('SIGTERM')) !== 0) {
      throw new Error(`the node of ${this.id} does not stop well; see ${this.logFile}`);
    }
    this.startAs(this.words);
  }
}

/**
 * The machines `host-01`, `host-02`, ... of the page, and one more where everything else is typed. The commands stay as they
 * are: `raftd` and `raftctl` are on the path, and the names lead to addresses of this machine.
 */
export class Machines {
  private readonly machines = new Map<string, Machine>();
  /** The variables with which a process finds the programs and resolves the names. */
  readonly env: Readonly<Record<string, string>>;
  /** Lines of `export` by the machine where they were typed: they hold for its later lines, but not for its node. */
  private readonly exports = new Map<Machine, string[]>();

  /**
   * @param folder - Of all files, also of the homes.
   * @param nodeEnv - Settings of every node.
   */
  constructor(
    private readonly folder: string,
    nodeEnv: Readonly<Record<string, string>> = {},
  ) {
    const hosts = new Hosts(folder);
    const names = Array.from({ length: hostsMax }, (_, place) => `host-${String(place + 1).padStart(2, '0')}`);
    hosts.set(Object.fromEntries(names.map((name, place) => [name, address(place + 1)])));
    this.writeProgram('raftd', `exec '${shippedNode}' '${mainFile}' "$@"`);
    this.writeProgram('raftctl', `exec '${shippedNode}' '${raftctl}' "$@"`);
    this.writeProgram('scp', `cp "$1" "${folder}/\${2%:}/"`);
    this.env = { ...hostsEnvironment(hosts), PATH: `${folder}/bin:${process.env.PATH ?? ''}` };
    ['desk', ...names].forEach((name, place) => {
      const home = join(folder, name);
      mkdirSync(home);
      this.machines.set(name, new Machine(name, address(place), home, { ...this.env, ...nodeEnv, HOME: home }));
    });
  }

  machine(name: string): Machine {
    const found = this.machines.get(name);
    if (found === undefined) {
      throw new Error(`there is no machine ${name}`);
    }
    return found;
  }

  /** Runs a block of the page as it stands. @returns What each command printed. @throws where one fails. */
  async run(block: Block): Promise<string[]> {
    const outputs: string[] = [];
    for (const turn of turnsOf(block)) {
      outputs.push(...(await this.take(turn)));
    }
    return outputs;
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.machines.values()].map((machine) => machine.stop('SIGKILL')));
  }

  /** Lines that run a node leave it running; the others are run to their end. */
  private async take({ host, isRoot, isStopped, lines }: Turn): Promise<string[]> {
    if (host === 'each machine') {
      return [];
    }
    const machine = this.machine(host ?? 'desk');
    if (isStopped && ![0, null].includes(await machine.stop('SIGTERM'))) {
      throw new Error(`the node of ${machine.id} does not stop well; see ${machine.logFile}`);
    }
    const outputs: string[] = [];
    for (const line of lines) {
      if (line.startsWith('raftd -')) {
        this.startNode(machine, host, line);
      } else if (programOf(line) === 'export') {
        this.exports.set(machine, [...(this.exports.get(machine) ?? []), line]);
      } else if (line === 'systemctl restart raftd') {
        await machine.restart();
      } else if (!isRoot || !runOnCopy.includes(programOf(line))) {
        outputs.push(await this.shell(machine, line));
      }
    }
    return outputs;
  }

  /** A machine's `/etc` is in its home. */
  private startNode(machine: Machine, host: string | null, line: string): void {
    if (host === null || machine.pid !== null) {
      throw new Error(`${line}: no machine is named for it, or one that runs a node already`);
    }
    const words = line.split(' ').slice(1);
    machine.startAs(words.map((word) => word.replace(/^~|^(?=\/etc\/)/, machine.home)));
  }

  private shell(machine: Machine, line: string): Promise<string> {
    const env = { ...environmentWithoutSettings(), ...this.env, HOME: machine.home };
    const script = [...(this.exports.get(machine) ?? []), line].join('\n');
    return new Promise((resolve, reject) => {
      execFile('sh', ['-ec', script], { env, cwd: machine.home }, (error, stdout, stderr) => {
        if (error === null) {
          resolve(stdout.trimEnd());
        } else {
          reject(new Error(`${line}\nends with ${String(error.code)}: ${stderr}${stdout}`));
        }
      });
    });
  }

  private writeProgram(name: string, script: string): void {
    const bin = join(this.folder, 'bin');
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(bin, name), 0o755);
  }
}

/** The ports of the page are given, so the network is one that no other process of these tests uses. */
function address(host: number): string {
  return `127.${64 + ((process.pid >> 8) & 0x7f)}.${process.pid & 0xff}.${host + 1}`;
}
