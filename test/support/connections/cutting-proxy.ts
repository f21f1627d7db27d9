import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import type { Address } from '../../../src/shared/lib/address.js';
import { assert } from '../../../src/shared/lib/assert.js';
import type { Random } from '../../../src/shared/lib/random.js';

/** After `halfClose` the proxy keeps reading. `corrupt` is a half-close after a forged record, if the connection uses TLS. */
const endings = ['reset', 'close', 'halfClose', 'corrupt'] as const;
type Ending = (typeof endings)[number];

export interface Cut {
  /** How many steps pass before it. A step is a new connection, or a chunk of bytes in either direction. */
  readonly step: number;
  /** Whether only a random part of the chunk is delivered. */
  readonly isPartial: boolean;
  readonly ending: Ending;
}

export const cutKinds = endings.flatMap((ending) => [false, true].map((isPartial) => ({ ending, isPartial })));

const tlsHandshake = Buffer.from([0x16, 3]);
const forgedRecord = Buffer.concat([Buffer.from([0x17, 3, 3, 0, 32]), Buffer.alloc(32)]);

/** Later steps mostly repeat one stage, such as a long body, so a sweep skips more and more of them. */
const denseSteps = 10;

interface Connection {
  readonly sockets: readonly Socket[];
  isSecure: boolean;
}

/** A TCP proxy that ends a connection for both of its sides at a chosen step. The kernel decides where chunks end. */
export class CuttingProxy {
  private planned: Cut | null = null;
  private steps = 0;
  private readonly intact = new Set<Connection>();
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    this.accept(socket);
  });

  private constructor(
    private readonly target: Address,
    private readonly random: Random,
  ) {}

  static async start(target: Address, random: Random): Promise<CuttingProxy> {
    const proxy = new CuttingProxy(target, random);
    await once(proxy.server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** Whether the planned cut has yet to happen. */
  get isPending(): boolean {
    return this.planned !== null;
  }

  plan(cut: Cut | null): void {
    this.planned = cut;
    this.steps = 0;
  }

  /**
   * Repeats a conversation with each kind of cut at each step, until it finishes before its cut. The connections that it leaves open
   * are cut too, so each repetition starts with new ones.
   *
   * @param stride - For slow conversations: each kind of cut hits one in so many steps, on average.
   */
  async sweep(converse: () => Promise<unknown>, stride?: number): Promise<void> {
    const skip = (until: number): number => this.random.between({ from: 0, until });
    let repetitions = 0;
    for (const kind of cutKinds) {
      let step = skip(stride ?? 1);
      do {
        const cut = { ...kind, step };
        this.cutAll(kind.ending);
        this.plan(cut);
        await converse().catch((cause: unknown) => {
          throw new Error(`the conversation failed with the cut ${JSON.stringify(cut)}`, { cause });
        });
        repetitions += 1;
        step += 1 + skip(stride === undefined ? Math.max(1, step - denseSteps) : 2 * stride - 1);
      } while (!this.isPending);
      this.plan(null);
      this.cutAll(kind.ending);
    }
    assert(repetitions > cutKinds.length, 'the sweep has cut a conversation');
  }

  cutAll(ending: Ending): void {
    for (const connection of this.intact) {
      this.cut(connection, ending);
    }
  }

  close(): void {
    this.server.close();
    this.sockets.forEach((socket) => socket.destroy());
  }

  private accept(near: Socket): void {
    const far = connect({ ...this.target, allowHalfOpen: true, noDelay: true });
    const connection = { sockets: [near, far], isSecure: false };
    this.intact.add(connection);
    for (const socket of connection.sockets) {
      this.sockets.add(socket);
      socket.once('close', () => this.sockets.delete(socket));
      socket.on('error', () => {
        this.cut(connection, 'reset');
      });
    }
    far.once('connect', () => {
      this.pass(connection, far, Buffer.alloc(0));
      this.relay(connection, { from: near, to: far });
      this.relay(connection, { from: far, to: near });
    });
  }

  private relay(connection: Connection, { from, to }: Record<'from' | 'to', Socket>): void {
    from.once('end', () => to.end());
    from.on('data', (chunk: Buffer) => {
      this.pass(connection, to, chunk);
    });
  }

  private pass(connection: Connection, to: Socket, chunk: Buffer): void {
    if (!this.intact.has(connection)) {
      return;
    }
    connection.isSecure ||= tlsHandshake.equals(chunk.subarray(0, 2));
    const { planned, steps } = this;
    this.steps += 1;
    if (planned?.step !== steps) {
      to.write(chunk);
      return;
    }
    this.planned = null;
    if (planned.ending === 'corrupt') {
      // The receiver reads the chunk and the forged record together.
      to.cork();
    }
    to.write(planned.isPartial ? chunk.subarray(0, this.random.between({ from: 0, until: chunk.length })) : chunk);
    this.cut(connection, planned.ending);
  }

  private cut(connection: Connection, ending: Ending): void {
    if (!this.intact.delete(connection)) {
      return;
    }
    for (const socket of connection.sockets) {
      // libuv refuses to reset a socket that is shutting down.
      if (ending === 'close' || socket.connecting || !socket.writable) {
        socket.destroy();
      } else if (ending === 'reset') {
        socket.resetAndDestroy();
      } else {
        socket.end(ending === 'corrupt' && connection.isSecure ? forgedRecord : '').resume();
      }
    }
  }
}
