import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { hasProgram, mayRun } from '../optional.js';

const addLink = ['link', 'add', 'name', 'eth0', 'type', 'veth', 'peer', 'name'];

export const mayLinkMachines = hasProgram('ip', ['-V']) && mayRun('unshare', ['--net', 'ip', ...addLink, 'eth1']);

/** A network namespace that stands for a machine. It ends with the process that holds it. */
export class Machine {
  private constructor(
    readonly address: string,
    private readonly holder: ChildProcess,
  ) {}

  /** Two machines with a link between them, and none to anything else. */
  static async pair(): Promise<readonly [Machine, Machine]> {
    const machines = [await Machine.start('192.0.2.1'), await Machine.start('192.0.2.2')] as const;
    await machines[0].run('ip', ...addLink, 'eth0', 'netns', String(machines[1].holder.pid));
    for (const machine of machines) {
      await machine.run('ip', 'address', 'add', `${machine.address}/24`, 'dev', 'eth0');
      await machine.run('ip', 'link', 'set', 'dev', 'eth0', 'up');
    }
    return machines;
  }

  private static async start(address: string): Promise<Machine> {
    const holder = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && echo up && exec cat']);
    await once(holder.stdout, 'data');
    return new Machine(address, holder);
  }

  /** The words before a command that runs on this machine. */
  get launcher(): readonly string[] {
    return ['nsenter', this.networkFlag];
  }

  private get networkFlag(): string {
    return `--net=/proc/${this.holder.pid ?? 0}/ns/net`;
  }

  /** @returns The standard output of the command. */
  async run(...command: readonly string[]): Promise<string> {
    return (await promisify(execFile)('nsenter', [this.networkFlag, ...command])).stdout;
  }

  /** Sends the packets for `other` to a hardware address that nobody has. Neither side gets an error. */
  async dropPacketsTo(other: Machine): Promise<void> {
    await this.run('ip', 'neighbour', 'replace', other.address, 'lladdr', '02:00:00:00:00:01', 'dev', 'eth0');
  }

  async deliverPacketsTo(other: Machine): Promise<void> {
    await this.run('ip', 'neighbour', 'delete', other.address, 'dev', 'eth0');
  }

  remove(): void {
    this.holder.kill();
  }
}
