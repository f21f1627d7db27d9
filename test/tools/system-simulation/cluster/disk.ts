import type { Stores } from '../../../../src/consensus/start/load-state.js';
import { InMemoryDisk } from '../../../support/storage/in-memory-stores.js';
import type { Kernel } from '../kernel/kernel.js';

/** A disk in virtual time. A call takes effect before its caller learns of it, so a crash can hide a write that survives. */
export class Disk extends InMemoryDisk {
  /** Of one call. */
  latencyMsMax = 4;
  /** Of every call. */
  addedLatencyMs = 0;
  /** No call takes effect before this time. */
  hungUntilMs = 0;
  freeBytes = Infinity;
  /** Called when a call has taken effect, and its completion is on its way. */
  onEffect: (() => void) | undefined;

  constructor(private readonly kernel: Kernel) {
    super(kernel.dice.uint32().toString(16).padStart(32, '0'));
  }

  /** The stores for the running process. */
  mount(): Stores {
    const { log, snapshots } = this.start();
    return {
      log: this.withLateCompletion(log, ['write', 'setClusterId', 'compact', 'purge']),
      snapshots: this.withLateCompletion(snapshots, ['write', 'commit']),
    };
  }

  override async turn(): Promise<void> {
    const { clock, dice } = this.kernel;
    await this.wait(
      Math.max(0, this.hungUntilMs - clock.nowMs) + this.addedLatencyMs + dice.range(1, this.latencyMsMax),
    );
    this.isFull = this.freeBytes === 0;
  }

  private withLateCompletion<Store extends object>(store: Store, methods: readonly (keyof Store)[]): Store {
    for (const name of methods) {
      const method = store[name] as (...args: unknown[]) => Promise<void>;
      const delayed = async (...args: unknown[]): Promise<void> => {
        await method.apply(store, args);
        this.onEffect?.();
        await this.wait(1);
      };
      Object.assign(store, { [name]: delayed });
    }
    return store;
  }

  private wait(ms: number): Promise<void> {
    const { clock, current } = this.kernel;
    return new Promise((resolve) => clock.after(ms, current.dispatch.bind(current, resolve)));
  }
}
