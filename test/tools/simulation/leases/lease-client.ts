import { encodeText } from '../../../../src/shared/lib/bytes.js';
import type { Random } from '../../../../src/shared/lib/random.js';
import type { CommandEnvelope, CommandResult, Idempotency, Lifetime } from '../../../../src/state-machine/index.js';
import { exponential, pick } from '../../../support/draw.js';
import type { SimWorld } from '../sim-world.js';
import { logRate } from '../sim-world.js';
import type { LeaseServer } from './lease-server.js';

/** How often a request can be repeated under its idempotency key. */
const repeatableRate = 0.5;

/** A client of leases and locks: it asks any node and does not know what happens to its requests. Times are those of the log. */
export class LeaseClient {
  readonly random: Random;
  private lastOperation = 0;
  private isStopped = false;

  /** @param servers - Nodes that may be asked. */
  constructor(
    readonly name: string,
    readonly world: SimWorld,
    private readonly servers: () => readonly LeaseServer[],
  ) {
    this.random = world.random.leases.fork();
  }

  /** Does nothing any more, and leaves everything as it is. */
  stop(): void {
    this.isStopped = true;
  }

  /** A node that can be asked; null: there is none. */
  pickServer(): LeaseServer | null {
    const ready = this.servers().filter((server) => server.isReady);
    return ready.length === 0 ? null : pick(this.random, ready);
  }

  later(meanMs: number, run: () => void): void {
    this.after(exponential(this.random, meanMs), run);
  }

  after(delayMs: number, run: () => void): void {
    this.world.timeline.after(delayMs / logRate(this.world.parameters), () => {
      if (!this.isStopped) {
        run();
      }
    });
  }

  /** Runs a command at some node. Nothing is called if no answer comes. */
  ask(envelope: CommandEnvelope, onResult: (result: CommandResult | null) => void = () => undefined): void {
    this.pickServer()?.run(envelope, onResult);
  }

  /** Writes a key, under a fence or for a time. */
  put(
    key: string,
    { fence, lifetime }: { readonly fence?: CommandEnvelope['fence']; readonly lifetime?: Lifetime },
    onResult?: (result: CommandResult | null) => void,
  ): void {
    const value = encodeText(JSON.stringify(this.begin()));
    const command = { kind: 'put' as const, entries: [{ key, value }], condition: null, ...(lifetime && { lifetime }) };
    this.ask({ idempotency: null, command, ...(fence && { fence }) }, onResult);
  }

  delete(key: string): void {
    this.ask({ idempotency: this.idempotencyOf(this.begin()), command: { kind: 'delete', key, condition: null } });
  }

  /** Null for about half of the requests. */
  drawIdempotency(): Idempotency | null {
    return this.random.chance(repeatableRate) ? this.idempotencyOf(this.nextId()) : null;
  }

  drawNumber(): number {
    return this.random.between({ from: 1, until: 2 ** 40 });
  }

  /** A write of a key that may be committed from now on. */
  private begin(): string {
    const id = this.nextId();
    this.world.watch.clients.begin(id, this.world.timeline.nowMs);
    return id;
  }

  private idempotencyOf(id: string): Idempotency {
    return { key: id, fingerprint: id, retentionMs: this.world.parameters.workload.idempotencyRetentionMs };
  }

  private nextId(): string {
    this.lastOperation += 1;
    return `${this.name}-${this.lastOperation}`;
  }
}
