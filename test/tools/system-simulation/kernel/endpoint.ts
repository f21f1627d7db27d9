import type { Direction, Network } from './network.js';
import { Pipe } from './pipe.js';
import type { Segment } from './pipe.js';
import type { SimulatedProcess } from './simulated-process.js';

/** The buffers of both kernels together. A writer waits while so many of its bytes are unread. */
const windowBytes = 2 ** 18;

/** The kernel's end of a TCP connection. It also works while its process is frozen. */
export class Endpoint {
  state: 'connecting' | 'open' | 'closed' = 'connecting';
  /** Null at the accepting end, until a listener has been found. */
  process: SimulatedProcess | null = null;
  peer: Endpoint;
  readonly outbound: Pipe;
  /** The code of the error that has ended the connection. */
  failure: string | null = null;
  /** Whether the peer has sent its last byte. */
  hasEnded = false;
  /** Whether it keeps its process alive. */
  isReferenced = true;
  /** Called in the process when the socket may have something to do. */
  onReady: (() => void) | undefined;
  private readonly received: Buffer[] = [];
  private unreadBytes = 0;
  private isShutDown = false;

  private constructor(
    private readonly network: Network,
    readonly direction: Direction,
    readonly port: number,
    latencyMsMax: number,
  ) {
    const arrive = (segment: Segment): void => {
      this.peer.receive(segment);
    };
    this.outbound = new Pipe(network, { direction, latencyMsMax, arrive, timeOut: this.fail.bind(this, 'ETIMEDOUT') });
  }

  static connect(network: Network, process: SimulatedProcess, to: { host: string; port: number }): Endpoint {
    const host = network.route(process, network.dice.pick(network.resolve(to.host))) ?? 'firewall';
    const near = new Endpoint(network, [process.host, host], to.port, process.latencyMsMax);
    near.peer = new Endpoint(network, [host, process.host], to.port, process.latencyMsMax);
    near.peer.peer = near;
    near.process = process;
    process.connectionCount += 1;
    network.endpoints.add(near);
    near.outbound.send('syn');
    return near;
  }

  get isWritable(): boolean {
    return this.unreadBytes < windowBytes;
  }

  write(bytes: Buffer): void {
    if (this.state === 'open') {
      this.unreadBytes += bytes.length;
      this.outbound.send(bytes);
    }
  }

  /** Takes all bytes that have arrived, also after a reset. Null: there are none. */
  read(): Buffer | null {
    if (this.received.length === 0) {
      return null;
    }
    const { peer } = this;
    const bytes = Buffer.concat(this.received.splice(0));
    if (!peer.isWritable) {
      peer.process?.post(peer.notify);
    }
    peer.unreadBytes -= bytes.length;
    return bytes;
  }

  shutDown(): void {
    if (this.state === 'open' && !this.isShutDown) {
      this.isShutDown = true;
      this.outbound.send('fin');
    }
  }

  /** The kernel goes on sending what was written, unless bytes were left unread. */
  close(): void {
    if (this.state === 'open' && this.received.length === 0) {
      this.shutDown();
      this.state = 'closed';
      this.network.endpoints.delete(this);
    } else {
      this.reset();
    }
  }

  reset(): void {
    const wasOpen = this.state === 'open';
    this.vanish();
    if (wasOpen) {
      this.outbound.send('reset');
    }
  }

  /** The peer finds out only when it sends something. */
  vanish(): void {
    this.state = 'closed';
    this.outbound.discardUnsent();
    this.network.endpoints.delete(this);
  }

  /** Resets the connection at both ends, as a firewall does. */
  cut(): void {
    for (const { outbound } of [this, this.peer]) {
      outbound.send('reset');
      outbound.isSilent = true;
    }
  }

  readonly notify = (): void => {
    this.onReady?.();
  };

  private receive(segment: Segment): void {
    if (segment === 'reset') {
      this.fail(this.state === 'connecting' ? 'ECONNREFUSED' : 'ECONNRESET');
    } else if (segment === 'syn') {
      this.accept();
    } else if (this.state !== 'closed') {
      this.state = 'open';
      this.hasEnded ||= segment === 'fin';
      if (typeof segment !== 'string') {
        this.received.push(segment);
      }
      this.process?.dispatch(this.notify);
    } else if (segment !== 'fin') {
      this.outbound.discardUnsent();
      this.outbound.send('reset');
    }
  }

  private accept(): void {
    const listener = this.network.listeners.get(`${this.direction[0]}:${this.port}`);
    this.state = 'open';
    if (listener === undefined) {
      this.reset();
      return;
    }
    this.process = listener.process;
    this.network.endpoints.add(this);
    this.outbound.send('synAck');
    listener.process.dispatch(() => {
      listener.accept(this);
    });
  }

  private fail(code: string): void {
    this.failure ??= code;
    this.vanish();
    this.process?.dispatch(this.notify);
  }
}
