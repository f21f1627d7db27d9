import type { Dice } from './dice.js';
import type { Endpoint } from './endpoint.js';
import type { SimulatedProcess } from './simulated-process.js';
import type { VirtualClock } from './virtual-clock.js';

/** From one IP address to another. `*` stands for any. */
export type Direction = readonly [from: string, to: string];

interface Listener {
  readonly process: SimulatedProcess;
  readonly accept: (endpoint: Endpoint) => void;
}

/** The ports, connections and partitions of all machines. */
export class Network {
  /** By `host:port`. */
  readonly listeners = new Map<string, Listener>();
  /** Those that a process holds open. */
  readonly endpoints = new Set<Endpoint>();
  /** The IP addresses of DNS names. */
  readonly names = new Map<string, readonly string[]>();
  /** The machine that gets a new connection to `host`. Null: a firewall refuses it. */
  route: (from: SimulatedProcess, host: string) => string | null = (_from, host) => host;
  /** Of each direction of every connection. */
  addedLatencyMs = 0;
  private partitions: (readonly Direction[])[] = [];

  constructor(
    readonly clock: VirtualClock,
    readonly dice: Dice,
  ) {}

  resolve(name: string): readonly string[] {
    return this.names.get(name) ?? [name];
  }

  /** Drops all packets in these directions for `ms`. TCP sends their bytes again afterwards. */
  async partition(directions: readonly Direction[], ms: number): Promise<void> {
    this.partitions.push(directions);
    await this.clock.sleep(ms);
    this.partitions = this.partitions.filter((each) => each !== directions);
  }

  /** Partitions a machine from all others. */
  isolate(host: string, ms: number): Promise<void> {
    return this.partition(bothWays([[host, '*']]), ms);
  }

  isOpen([from, to]: Direction): boolean {
    const hits = ([source, target]: Direction): boolean => [from, '*'].includes(source) && [to, '*'].includes(target);
    return from === to || !this.partitions.some((directions) => directions.some(hits));
  }

  endpointsOf(process: SimulatedProcess): Endpoint[] {
    return [...this.endpoints].filter((endpoint) => endpoint.process === process);
  }

  /** Frees the ports and connections of a process that has ended. */
  release(process: SimulatedProcess, how: 'kill' | 'powerLoss'): void {
    for (const [address, listener] of this.listeners) {
      if (listener.process === process) {
        this.listeners.delete(address);
      }
    }
    for (const endpoint of this.endpointsOf(process)) {
      endpoint[how === 'kill' ? 'close' : 'vanish']();
    }
  }
}

export function bothWays(directions: readonly Direction[]): Direction[] {
  return [...directions, ...directions.map(([from, to]): Direction => [to, from])];
}
