import type { World } from '../world.js';
import type { Receiver, ServerRequest } from './server.js';

/** What the network can do to one request. */
export const requestFaults = [
  'refuseConnection',
  'dropRequest',
  'dropResponse',
  'delayRequest',
  'delayResponse',
  'duplicateRequest',
  'cutRequest',
  'cutResponse',
  'cutBody',
  'proxyRefusal',
  'proxyFailure',
] as const;

export type RequestFault = (typeof requestFaults)[number];

/** Of a response or a close. `LateRequests` delays requests for longer. */
export const delayMsMax = 25_000;

export const latencyMsMax = 20;

/** A request to which a cluster has responded, whether or not the response arrives. */
export interface Served {
  readonly sender: string;
  /** As it was sent. A duplicate has the same object. */
  readonly request: ServerRequest;
  readonly generation: number;
  readonly isDuplicate: boolean;
  readonly status: number;
  readonly body: string;
}

/** The way of one request to the cluster and of its response back. Bytes keep their order, as in TCP. */
export class Connection {
  /** How long the request takes to reach the cluster. */
  requestDelayMs = 0;
  /** When the latest bytes reach the client. */
  private arrivalMs = 0;
  private requestArrivalMs = 0;
  private isSilent = false;
  private closeAtServer: (() => void) | undefined;

  constructor(
    private readonly world: World,
    private readonly from: { readonly sender: string; readonly tokenName: string },
    private readonly request: ServerRequest,
    private readonly client: Receiver,
  ) {}

  /** @param lagMs - Delays the response of the cluster. */
  start(fault: Exclude<RequestFault, 'refuseConnection'> | null, lagMs: number): void {
    const { dice, lateRequests } = this.world;
    switch (fault) {
      case 'dropRequest':
        return;
      case 'cutRequest':
        this.cut();
        return;
      case 'proxyRefusal':
        this.respondAsProxy(dice.pick([401, 403, 404, 404, 408, 429, 502, 503]));
        return;
      case 'duplicateRequest':
        this.world.clock.after(lateRequests.delay(this.request, 1), () => this.serve(null));
        break;
      default:
    }
    const delayMs = fault === 'delayRequest' ? lateRequests.delay(this.request, 100) : dice.range(1, latencyMsMax);
    this.requestDelayMs = delayMs;
    this.requestArrivalMs = this.world.clock.nowMs + delayMs;
    this.world.clock.after(delayMs, () => {
      this.closeAtServer = this.serve(this.relay(fault, lagMs));
    });
  }

  /** Resets the connection at both ends. */
  cut(): void {
    this.deliver(() => {
      this.client.fail(new Error('read ECONNRESET'));
    });
    this.isSilent = true;
    this.close();
  }

  /** Discards everything from now on, and tells neither end. */
  silence(): void {
    this.isSilent = true;
  }

  delay(ms: number): void {
    this.arrivalMs = Math.max(this.arrivalMs, this.world.clock.nowMs + ms);
  }

  /** A request that is on its way still arrives. Behind a proxy, the server may learn of the close much later. */
  close(): void {
    const { clock, dice } = this.world;
    const lagMs = dice.chance(0.2) ? dice.scale(latencyMsMax, delayMsMax) : dice.range(1, latencyMsMax);
    clock.after(Math.max(0, this.requestArrivalMs - clock.nowMs) + lagMs, () => this.closeAtServer?.());
  }

  /** @param receiver - Null for a duplicate, whose response nobody reads. */
  private serve(receiver: Receiver | null): (() => void) | undefined {
    const { cluster, tokens } = this.world;
    if (!cluster.isReachable) {
      receiver?.fail(new Error('read ECONNRESET'));
      return undefined;
    }
    const authorization = tokens.authorizationAt(cluster, this.from.tokenName, this.request);
    const request = { ...this.request, headers: { ...this.request.headers, authorization } };
    const served = {
      ...this.from,
      request: this.request,
      generation: cluster.generation,
      isDuplicate: receiver === null,
    };
    let [status, body] = [0, ''];
    const close = cluster.server.send(request, {
      head: (given, headers) => {
        status = given;
        receiver?.head(given, headers);
      },
      data: (bytes) => {
        body += bytes.toString();
        receiver?.data(bytes);
      },
      end: () => {
        this.world.onServed({ ...served, status, body });
        receiver?.end();
      },
      fail: (error) => receiver?.fail(error),
    });
    if (receiver === null) {
      this.world.clock.after(delayMsMax, close);
    }
    return close;
  }

  private relay(fault: RequestFault | null, lagMs: number): Receiver {
    const { client, world } = this;
    return {
      head: (status, headers) => {
        this.delay(lagMs);
        this.spoilResponse(fault);
        this.deliver(client.head.bind(client, status, headers));
      },
      data: (bytes) => {
        const splitAt = fault === 'cutBody' || world.dice.chance(0.1) ? world.dice.range(0, bytes.length - 1) : 0;
        if (splitAt > 0) {
          this.deliver(client.data.bind(client, bytes.subarray(0, splitAt)));
        }
        if (fault === 'cutBody') {
          this.cut();
        }
        this.deliver(client.data.bind(client, bytes.subarray(splitAt)));
      },
      end: () => {
        this.deliver(client.end.bind(client));
      },
      fail: this.cut.bind(this),
    };
  }

  private spoilResponse(fault: RequestFault | null): void {
    const { dice } = this.world;
    if (fault === 'dropResponse') {
      this.silence();
    } else if (fault === 'delayResponse') {
      this.delay(dice.scale(100, delayMsMax));
    } else if (fault === 'cutResponse') {
      this.cut();
    } else if (fault === 'proxyFailure') {
      this.respondAsProxy(dice.pick([500, 502, 503, 504]));
    }
  }

  private respondAsProxy(status: number): void {
    const isJson = this.world.dice.chance(0.3);
    const body = isJson ? `{"message":"no route","code":${status}}` : `<html><h1>${status}</h1></html>\n`;
    this.deliver(() => {
      this.client.head(status, { 'content-type': isJson ? 'application/json' : 'text/html' });
      this.client.data(Buffer.from(body));
      this.client.end();
    });
    this.isSilent = true;
  }

  private deliver(arrive: () => void): void {
    if (!this.isSilent) {
      const { clock, dice } = this.world;
      this.delay(dice.range(1, latencyMsMax));
      clock.after(this.arrivalMs - clock.nowMs, arrive);
    }
  }
}
