import type { Dice } from './dice.js';
import { Network } from './network.js';
import { SimulatedProcess } from './simulated-process.js';
import { VirtualClock } from './virtual-clock.js';

/** Files below this path are those of {@link Kernel.files}. */
export const simulatedFolder = '/simulated/';

/** The operating system of all machines in one run. */
export class Kernel {
  readonly clock: VirtualClock;
  readonly network: Network;
  /** Text by path. */
  readonly files = new Map<string, string>();
  /**
   * The owner of the running event, and so of all timers and sockets that it creates. A promise continues in the event that settles it,
   * so processes must not share promises: use `SimulatedProcess.run`.
   */
  current: SimulatedProcess;

  constructor(readonly dice: Dice) {
    this.clock = new VirtualClock(() => {
      this.current = simulator;
    });
    this.network = new Network(this.clock, dice.fork());
    const simulator = new SimulatedProcess(this, 'simulator', '127.0.0.1');
    this.current = simulator;
  }

  /** Makes a synchronous call with the clocks, timers and sockets of another process. */
  within<Result>(process: SimulatedProcess, call: () => Result): Result {
    const { current } = this;
    this.current = process;
    try {
      return call();
    } finally {
      this.current = current;
    }
  }
}
