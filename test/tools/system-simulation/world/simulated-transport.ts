import type { IncomingHttpHeaders } from 'node:http';
import type { HttpAnswer, HttpRequest, Transport } from '../../../../packages/client/src/index.js';
import { onAbort } from '../../../../packages/client/src/lifetime/signals.js';
import type { World } from '../world.js';
import { Connection, latencyMsMax, requestFaults } from './connection.js';
import type { RequestFault } from './connection.js';
import { isBatch, operationsIn } from './operations.js';
import { ResponseBody } from './response-body.js';
import type { Receiver, ServerRequest } from './server.js';
import type { SimulatedProcess } from './simulated-process.js';

/** A request and its response, as the process saw them. */
export interface Exchange {
  readonly request: ServerRequest;
  readonly connection: Connection;
  readonly sentMs: number;
  /** By how much a slow store delays the response. */
  readonly lagMs: number;
  /** Whether any other fault has hit it. */
  isDisturbed: boolean;
  /** Null until the response begins. */
  status: number | null;
  /** Infinity while it is open. */
  endedMs: number;
}

interface Socket extends Exchange {
  readonly label: string;
  readonly fail: (error: Error) => void;
}

/** The sockets of one process, and the faults between it and the cluster. */
export class SimulatedTransport implements Transport {
  readonly sockets = new Set<Socket>();
  /** Hits every new request while it is set. */
  outage: RequestFault | null = null;
  /** Delays the responses to new requests while it is set. Random faults pause, since they would excuse the loss of a lease. */
  slowness: { readonly getMs: number; readonly otherMs: number } | null = null;
  /** Called after the client has learned that a write, which may have been applied, has failed. */
  onUnclearWrite: (() => void) | undefined;
  /** Called when a batch of writes under a lock leaves. `cut` resets its connection. */
  onBatchUnderLock: ((cut: () => void) => void) | undefined;
  private readonly exchanges: Exchange[] = [];
  private lastDisturbedMs = -Infinity;
  private isClosed = false;

  constructor(
    private readonly world: World,
    private readonly process: SimulatedProcess,
    private readonly tokenName: string,
  ) {}

  /** The last time at which a fault may have kept the client from renewing a lease. */
  get disturbedMs(): number {
    const isDisturbed = [...this.sockets].some((socket) => isHindered(socket) && !socket.label.includes('/watch'));
    return isDisturbed ? this.world.clock.nowMs : this.lastDisturbedMs;
  }

  /** Those that were open at that time or later. */
  exchangesSince(ms: number): Exchange[] {
    return this.exchanges.filter(({ endedMs }) => endedMs >= ms);
  }

  send(request: HttpRequest): Promise<HttpAnswer> {
    const { report, client } = this.world;
    if (this.isClosed) {
      report.violate('cleanup', `${this.process.name} sent ${request.method} ${request.path} after close()`);
    }
    if (request.signal?.aborted === true) {
      return Promise.reject(new client.NotSentError(request.signal.reason));
    }
    return new Promise((resolve, reject) => {
      this.open(request, resolve, reject);
    });
  }

  close(): void {
    this.isClosed = true;
    for (const socket of this.sockets) {
      socket.fail(new Error('socket hang up'));
    }
  }

  /** Hits all open connections. A number delays them by so many milliseconds. */
  disturb(fault: 'cut' | 'silence' | number): void {
    for (const socket of this.sockets) {
      socket.isDisturbed = true;
      if (typeof fault === 'number') {
        socket.connection.delay(fault);
      } else {
        socket.connection[fault]();
      }
    }
  }

  private open(request: HttpRequest, resolve: (response: HttpAnswer) => void, reject: (error: Error) => void): void {
    const { world, process } = this;
    const { method, path, headers, signal } = request;
    const fault = this.chooseFault();
    const label = `${process.name} ${method} ${path}`;
    const body = new ResponseBody(world.client, () => {
      fail(new Error('the reader left'));
    });
    const finish = (): boolean => {
      patience.stop();
      unsubscribe();
      return this.remove(socket);
    };
    const fail = (error: Error): void => {
      if (finish()) {
        world.report.trace(`${label} fails: ${error.message}`);
        connection.close();
        body.fail(error);
        reject(fault === 'refuseConnection' ? new world.client.NotSentError(error) : error);
      }
    };
    const abort = (): void => {
      fail(signal?.reason instanceof Error ? signal.reason : new Error('the request was aborted'));
    };
    const patience = new world.client.Patience(request, fail, process);
    const receiver = this.inProcess(() => this.sockets.has(socket), {
      head: (status: number, received: IncomingHttpHeaders) => {
        world.report.trace(`${label} gets ${status}`);
        socket.status = status;
        patience.renew();
        resolve(body.toResponse(status, received));
      },
      data: (bytes) => {
        patience.renew();
        body.push(bytes);
      },
      end: () => {
        finish();
        body.end();
      },
      fail: (error) => {
        socket.isDisturbed = true;
        fail(error);
        if (/^\/(key|batch)/.test(path) && method !== 'GET' && fault !== 'refuseConnection') {
          this.onUnclearWrite?.();
        }
      },
    });
    const sent = { method, path, headers, body: typeof request.body === 'string' ? request.body : null };
    const connection = new Connection(world, { sender: process.name, tokenName: this.tokenName }, sent, receiver);
    const socket = this.add({ label, request: sent, connection, isDisturbed: fault !== null, fail });
    const unsubscribe = onAbort(signal, abort);
    this.noteSent(sent, connection);
    world.report.trace(`${label} ${sent.body?.slice(0, 60) ?? ''} ${fault ?? ''}`);
    if (fault === 'refuseConnection') {
      world.clock.after(world.dice.range(1, latencyMsMax), receiver.fail.bind(receiver, new Error('ECONNREFUSED')));
    } else {
      connection.start(fault, socket.lagMs);
    }
  }

  private add(opened: Omit<Socket, 'sentMs' | 'lagMs' | 'status' | 'endedMs'>): Socket {
    const lagMs = this.slowness?.[opened.request.method === 'GET' ? 'getMs' : 'otherMs'] ?? 0;
    const socket = { ...opened, sentMs: this.world.clock.nowMs, lagMs, status: null, endedMs: Infinity };
    this.sockets.add(socket);
    this.exchanges.push(socket);
    return socket;
  }

  /** @returns Whether it was open. */
  private remove(socket: Socket): boolean {
    if (!this.sockets.delete(socket)) {
      return false;
    }
    socket.endedMs = this.world.clock.nowMs;
    if (isHindered(socket)) {
      this.lastDisturbedMs = socket.endedMs;
    }
    return true;
  }

  private noteSent(request: ServerRequest, connection: Connection): void {
    this.world.report.requests += 1;
    this.world.onSent(request);
    if (isBatch(request) && operationsIn(request).some(({ isUnderLock }) => isUnderLock)) {
      this.onBatchUnderLock?.(connection.cut.bind(connection));
    }
  }

  private chooseFault(): RequestFault | null {
    const { dice, cluster, noise, report } = this.world;
    const outage = this.outage ?? (cluster.isReachable ? null : 'refuseConnection');
    const fault = outage ?? (this.slowness === null && dice.chance(noise) ? dice.pick(requestFaults) : null);
    if (fault !== null) {
      report.count(fault);
    }
    return fault;
  }

  /** What arrives waits while the process is frozen, and is discarded once the socket is closed. */
  private inProcess(isOpen: () => boolean, receiver: Receiver): Receiver {
    const posted =
      <Args extends unknown[]>(receive: (...args: Args) => void) =>
      (...args: Args): void => {
        this.process.post(() => {
          if (isOpen()) {
            receive(...args);
          }
        });
      };
    return {
      head: posted(receiver.head),
      data: posted(receiver.data),
      end: posted(receiver.end),
      fail: posted(receiver.fail),
    };
  }
}

function isHindered({ isDisturbed, lagMs, status }: Exchange): boolean {
  return isDisturbed || lagMs > 0 || status === 401;
}
