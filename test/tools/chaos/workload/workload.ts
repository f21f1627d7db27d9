import type { Random } from '../../../../src/shared/lib/random.js';
import type { WriteCondition } from '../../linearizability/index.js';
import { pickWeighted } from '../../../support/draw.js';
import { Client } from './client.js';
import type { ClientParts } from './client.js';
import { KeyPool } from './key-pool.js';
import type { Finding } from './observation.js';
import { listKeys, readKey } from './reads.js';
import type { Level } from './reads.js';
import { ShippedClient } from './shipped-client.js';
import { deleteKey, putKey, putKeys } from './writes.js';
import type { WriteEnd, WriteManner } from './writes.js';

/** Keys that all clients share at a time. */
const keysAtATime = 5;

/** Mean pause of a client between two operations, in milliseconds. */
const thinkMs = 40;

/** Every so many clients, one also makes concurrent calls of `raftdb-client`, in this part of its steps. */
const clientsPerShipped = 3;
const burstPart = 0.3;
const burstCallsMax = 10;

/** What clients do during a run. */
export interface Workload {
  /** Faults begin when it has resolved. */
  start(): Promise<void> | void;
  /** Lets every client end what it is about, once everything is healed, and looks at the outcome through each. */
  finish(): Promise<void>;
  /** Resolves when no request is under way. */
  stop(): Promise<void>;
  close(): void;
  /** Judges what is particular to it, beside what every history is judged by. */
  judge(): readonly Finding[];
}

/** Clients that read and write the same few keys all the time, through whatever node, in every way there is. */
export class RegisterWorkload implements Workload {
  private readonly clients: Client[];
  private readonly shipped: ReadonlyMap<Client, ShippedClient>;
  private readonly pool: KeyPool;
  private readonly lastSeen = new Map<string, number>();
  private readonly stopping = new AbortController();
  private running: Promise<unknown> = Promise.resolve();

  constructor(names: readonly string[], parts: ClientParts) {
    this.clients = names.map((name) => new Client(name, { ...parts, random: parts.random.fork() }));
    this.shipped = new Map(
      this.clients
        .filter((_, index) => index % clientsPerShipped === 0)
        .map((client) => [client, new ShippedClient(client)]),
    );
    this.pool = new KeyPool(parts.random.fork(), keysAtATime);
  }

  start(): void {
    this.running = Promise.all(this.clients.map((client) => this.run(client)));
  }

  async finish(): Promise<void> {
    await this.stop();
    for (const client of this.clients) {
      for (const key of this.pool.keys) {
        await readKey(client, key, 'consistent');
      }
    }
    this.close();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  close(): void {
    for (const client of this.clients) {
      client.close();
      this.shipped.get(client)?.close();
    }
  }

  judge(): readonly Finding[] {
    return [];
  }

  private async run(client: Client): Promise<void> {
    const shipped = this.shipped.get(client);
    const { random } = client.parts;
    while (!this.stopping.signal.aborted) {
      await (shipped !== undefined && random.chance(burstPart) ? this.burst(shipped, random) : this.step(client));
      await client.think(thinkMs);
    }
  }

  private async step(client: Client): Promise<void> {
    const act = pickWeighted<() => Promise<unknown>>(client.parts.random, [
      [28, () => this.read(client, 'consistent')],
      [10, () => this.read(client, 'default')],
      [10, () => this.read(client, 'stale')],
      [2, () => listKeys(client, { prefix: 'w/', keys: this.pool.keys }, 'consistent')],
      [24, () => this.write(client, 'put', {})],
      [8, () => this.write(client, 'put', null)],
      [3, () => this.write(client, 'put', { ifNoneMatch: '*' })],
      [5, () => this.write(client, 'delete', {})],
      [2, () => this.write(client, 'delete', null)],
      [8, () => this.writeMany(client)],
    ] as const);
    await act();
  }

  /** In some bursts the writes have signals, a few of which abort while their batch is on its way. */
  private async burst(shipped: ShippedClient, random: Random): Promise<void> {
    const hasSignals = random.chance(0.3);
    const read = async (level: Level): Promise<void> => {
      const { key, done } = this.pool.read();
      this.note(key, await shipped.read(key, level));
      done(false);
    };
    const write = async (op: 'put' | 'delete', given: WriteCondition | null): Promise<void> => {
      const { key, done } = this.pool.write();
      const signal = hasSignals
        ? AbortSignal.timeout(random.chance(0.2) ? random.between({ from: 1, until: 1000 }) : 60_000)
        : undefined;
      done((await shipped.write({ op, key, condition: given ?? this.conditionOn(key, op), signal })) === 'unknown');
    };
    const calls = [
      [40, () => read('consistent')],
      [5, () => read('default')],
      [30, () => write('put', {})],
      [12, () => write('put', null)],
      [8, () => write('delete', {})],
      [5, () => write('delete', null)],
    ] as const;
    const length = random.between({ from: 4, until: burstCallsMax + 1 });
    await Promise.all(Array.from({ length }, () => pickWeighted(random, calls)()));
  }

  private async read(client: Client, level: Level): Promise<void> {
    const { key, done } = this.pool.read();
    const revision = await readKey(client, key, level);
    this.note(key, revision);
    done(false);
  }

  /** @param condition - Null: the revision that was seen last, or that the key is not there. */
  private async write(client: Client, op: 'put' | 'delete', condition: WriteCondition | null): Promise<void> {
    const { key, done } = this.pool.write();
    const chosen = condition ?? this.conditionOn(key, op);
    const change = op === 'put' ? putKey : deleteKey;
    const end = await change(client, { key, condition: chosen }, this.manner(client));
    this.note(key, op === 'put' || end.outcome === 'refused' ? end.revision : null);
    done(end.outcome === 'unknown');
  }

  private conditionOn(key: string, op: 'put' | 'delete'): WriteCondition {
    const seen = this.lastSeen.get(key);
    if (seen !== undefined) {
      return { ifMatch: seen };
    }
    return op === 'delete' ? { ifMatch: '*' } : { ifNoneMatch: '*' };
  }

  private async writeMany(client: Client): Promise<void> {
    const uses = this.pool.writeMany(client.parts.random.between({ from: 1, until: 4 }));
    const end: WriteEnd = await putKeys(
      client,
      uses.map(({ key }) => key),
      this.manner(client),
    );
    for (const { key, done } of uses) {
      this.note(key, end.revision);
      done(end.outcome === 'unknown');
    }
  }

  private manner({ parts: { random } }: Client): WriteManner {
    return {
      isRepeatable: random.chance(0.6),
      paddingBytes: random.chance(0.03) ? random.between({ from: 1000, until: 60_000 }) : 0,
    };
  }

  private note(key: string, revision: number | null): void {
    if (revision !== null) {
      this.lastSeen.set(key, Math.max(revision, this.lastSeen.get(key) ?? 0));
    }
  }
}
