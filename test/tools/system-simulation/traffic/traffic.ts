import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Epoch } from '../cluster/epoch.js';
import type { Machine } from '../cluster/machine.js';
import type { World } from '../world.js';
import type { Exchange, ServerRequest } from './exchange.js';
import { idIn } from './tokens.js';

export const idHeader = 'x-request-id';

/** Marks the copy that the network has made of a request. */
export const duplicateHeader = 'x-duplicate';

/** A request to which a node has responded, whether or not the response arrives. */
export interface Served {
  readonly sender: string;
  /** As it was sent. A duplicate has the same object. */
  readonly request: ServerRequest;
  readonly epoch: Epoch | undefined;
  readonly isDuplicate: boolean;
  readonly status: number;
  readonly body: string;
}

/** The requests of all clients, as the nodes see them. */
export class Traffic {
  /** By their {@link idHeader}. */
  readonly exchanges = new Map<string, Exchange>();
  /** Called when a write leaves for the machine with this address. */
  onWrite: ((host: string) => void) | undefined;

  constructor(private readonly world: World) {}

  observe(server: Server, machine: Machine): void {
    server.prependListener('request', (request: IncomingMessage, response: ServerResponse) => {
      const exchange = this.exchanges.get(String(request.headers[idHeader]));
      if (exchange !== undefined) {
        this.receive(exchange, response, machine);
      }
    });
  }

  private receive(exchange: Exchange, response: ServerResponse, machine: Machine): void {
    const { world } = this;
    const { sender, request, sentMs } = exchange;
    const { headers } = response.req;
    const isDuplicate = duplicateHeader in headers;
    const noteDelay = (): void => {
      exchange.requestDelayMs = isDuplicate ? exchange.requestDelayMs : world.clock.nowMs - sentMs;
    };
    headers.authorization = world.tokens.withSecret(headers.authorization ?? '');
    world.lateRequests.onArrival(exchange, machine);
    noteDelay();
    const [tokenId, arrivedMs] = [idIn(headers.authorization), world.clock.nowMs];
    onBody(response, (body) => {
      const { statusCode: status } = response;
      if (status === 200) {
        world.permissions.onSuccess(tokenId, request, arrivedMs);
      }
      if (request.method !== 'GET') {
        world.report.trace(
          `${machine.id} responds to ${String(headers[idHeader])}: ${status} ${body.trim().slice(0, 200)}`,
        );
        if (!exchange.isLockWait || status !== 200) {
          noteDelay();
        }
        world.onServed({ sender, request, epoch: world.ledger.epochOf(machine), isDuplicate, status, body });
      }
    });
  }
}

function onBody(response: ServerResponse, listener: (body: string) => void): void {
  let body = '';
  for (const name of ['write', 'end'] as const) {
    const send = response[name].bind(response) as (...args: unknown[]) => unknown;
    const observed = (chunk: unknown, ...rest: unknown[]): unknown => {
      body += typeof chunk === 'string' || chunk instanceof Uint8Array ? Buffer.from(chunk).toString() : '';
      if (name === 'end') {
        listener(body);
      }
      return send(chunk, ...rest);
    };
    Object.assign(response, { [name]: observed });
  }
}
