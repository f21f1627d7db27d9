import type { Stores } from '../../../../src/consensus/start/load-state.js';
import type { LogReach } from '../../../../src/storage/sql/log-reach.js';
import { InMemoryDisk } from '../../../support/storage/in-memory-stores.js';
import type { Kernel } from '../kernel/kernel.js';
import type { World } from '../world.js';

/** How many of its latest writes a log can lose. */
const tailWritesMax = 30;

type LogState = Pick<Disk, 'identity' | 'position' | 'entries'>;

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
  /** `lost` from {@link loseTail} until the next start has `refused` or accepted the data. */
  tail: 'whole' | 'lost' | 'refused' = 'whole';
  /** Whether the running process is storing a snapshot. */
  isTakingSnapshot = false;
  private readonly kernel: Kernel;
  /** The log after each of its latest writes. */
  private states: LogState[] = [];
  /** Takes the place of the file beside SQLite's database. */
  private reach: LogReach | null = null;

  constructor(private readonly world: World) {
    super(world.kernel.dice.uint32().toString(16).padStart(32, '0'));
    this.kernel = world.kernel;
  }

  /** Takes back some of the writes since the last start or compaction. @returns The disk as it was. */
  loseTail(): Disk {
    const { identity, position, entries } = this;
    const isRecent = (state: LogState): boolean => state.identity === identity && state.position.base === position.base;
    const states = this.states.filter(isRecent);
    Object.assign(this, states.length === 0 ? {} : this.kernel.dice.pick(states));
    this.tail = 'lost';
    return Object.assign(new Disk(this.world), { identity, position, entries });
  }

  override onOpen(): void {
    const isDamaged = this.isBehindReach();
    this.tail = isDamaged && this.tail !== 'whole' ? 'refused' : 'whole';
    if (isDamaged) {
      throw this.world.server.corrupt('the log lacks its latest writes');
    }
    this.reach = this.currentReach();
  }

  /** The real file can lag by any number of writes, so no state may count as behind an earlier one. */
  override onStored(): void {
    const { identity, position, entries } = this;
    if (this.isBehindReach()) {
      this.world.report.violate(
        'crash',
        `a power cut could make the sound log of ${identity?.nodeId} count as damaged`,
      );
    }
    this.reach = this.currentReach();
    this.states = [...this.states.slice(-tailWritesMax), { identity, position, entries }];
  }

  /** The stores for the running process. */
  mount(): Stores {
    const { log, snapshots } = this.start();
    this.isTakingSnapshot = false;
    for (const name of ['begin', 'commit', 'discard'] as const) {
      const method = snapshots[name].bind(snapshots) as (...args: unknown[]) => Promise<void>;
      snapshots[name] = (...args: unknown[]): Promise<void> => {
        this.isTakingSnapshot = name === 'begin';
        return method(...args);
      };
    }
    return {
      log: this.withLateCompletion(log, ['write', 'setClusterId', 'setRival', 'compact', 'purge', 'scrub']),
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

  private currentReach(): LogReach | null {
    return this.identity && this.world.server.reachOf(this.identity, this.position);
  }

  private isBehindReach(): boolean {
    const found = this.currentReach();
    return found !== null && this.reach !== null && this.world.server.hasLostWrites(found, this.reach);
  }

  private withLateCompletion<Store extends object>(store: Store, methods: readonly (keyof Store)[]): Store {
    for (const name of methods) {
      const method = store[name] as (...args: unknown[]) => Promise<unknown>;
      const delayed = async (...args: unknown[]): Promise<unknown> => {
        const result = await method.apply(store, args);
        this.onEffect?.();
        await this.wait(1);
        return result;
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
