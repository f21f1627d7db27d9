import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { promisify } from 'node:util';
import { at } from '../../../src/shared/lib/assert.js';

const addLink = ['link', 'add', 'name', 'eth0', 'type', 'veth', 'peer', 'name'];

/** Arguments with which `unshare` succeeds if this process may link machines. */
export const linkTrial = ['--net', 'ip', ...addLink, 'eth1'];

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
      await machine.bringUp();
    }
    return machines;
  }

  /** Machines with links to the first one, which connects them. None has a link to anything else. */
  static async group(count: number): Promise<Machine[]> {
    const machines = await Promise.all(
      Array.from({ length: count }, (_, place) => Machine.start(`192.0.2.${place + 1}`)),
    );
    const hub = at(machines, 0);
    await hub.run('ip', 'link', 'add', 'name', 'eth0', 'type', 'bridge');
    for (const [place, machine] of machines.entries()) {
      if (machine !== hub) {
        await machine.run('ip', ...addLink, `port${place}`, 'netns', String(hub.holder.pid));
        await hub.run('ip', 'link', 'set', 'dev', `port${place}`, 'master', 'eth0', 'up');
      }
      await machine.bringUp();
    }
    return machines;
  }

  /** Machines in a private network that reach each other and this process, which must run in a new network namespace. */
  static async onBridge(count: number): Promise<Machine[]> {
    assert.ok(Object.keys(networkInterfaces()).length === 0, 'this process is not in a new network namespace');
    const ip = (...args: readonly string[]): Promise<unknown> => promisify(execFile)('ip', args);
    await ip('link', 'set', 'dev', 'lo', 'up');
    await ip('link', 'add', 'name', 'bridge0', 'up', 'type', 'bridge');
    await ip('address', 'add', '10.0.2.254/24', 'dev', 'bridge0');
    const attach = async (number: number): Promise<Machine> => {
      const machine = await Machine.start(`10.0.2.${number}`);
      await machine.run('ip', ...addLink, `port${number}`, 'netns', String(process.pid));
      await ip('link', 'set', 'dev', `port${number}`, 'master', 'bridge0', 'up');
      await machine.bringUp();
      return machine;
    };
    return Promise.all(Array.from({ length: count }, (_, place) => attach(place + 1)));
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

  private async bringUp(): Promise<void> {
    await this.run('ip', 'address', 'add', `${this.address}/24`, 'dev', 'eth0');
    await this.run('ip', 'link', 'set', 'dev', 'eth0', 'up');
  }
}
