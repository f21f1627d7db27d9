import type { Endpoint } from '../kernel/endpoint.js';
import type { Exchange } from '../traffic/exchange.js';
import type { World } from '../world.js';

/** What a proxy or a firewall can do to one request. */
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

/** Of one response or close. `LateRequests`, partitions and the fault `lateBytes` delay for longer. */
export const delayMsMax = 25_000;

/** A request that the client is writing to a connection. */
export interface Departure {
  readonly exchange: Exchange;
  readonly endpoint: Endpoint;
  readonly bytes: Buffer;
}

/** Injects the fault of an exchange into its request or its response. */
export function spoil(world: World, departure: Departure): void {
  const { dice, lateRequests, phase, workload } = world;
  const { exchange, endpoint } = departure;
  const { fault } = exchange;
  const inbound = endpoint.peer.outbound;
  endpoint.outbound.closeLagMs =
    phase === 'faults' && workload !== 'failover' && dice.chance(0.2) ? dice.scale(20, delayMsMax) : 0;
  inbound.onWrite = (response) => {
    inbound.onWrite = null;
    inbound.delay(exchange.lagMs);
    spoilResponse(world, endpoint, response, fault);
  };
  if (fault === 'dropRequest') {
    endpoint.outbound.isSilent = true;
  } else if (fault === 'cutRequest' || fault === 'refuseConnection') {
    endpoint.cut();
  } else if (fault === 'proxyRefusal') {
    respondAsProxy(
      world,
      endpoint,
      exchange.isRefusedForGood ? [400, 403, 413] : [401, 403, 404, 404, 408, 429, 502, 503],
    );
  } else if (fault === 'duplicateRequest') {
    lateRequests.duplicate(departure);
  } else if (fault === 'delayRequest') {
    lateRequests.delay(departure);
  }
}

function spoilResponse(world: World, endpoint: Endpoint, bytes: Buffer, fault: RequestFault | null): void {
  const { dice } = world;
  const inbound = endpoint.peer.outbound;
  if (fault === 'dropResponse') {
    inbound.isSilent = true;
  } else if (fault === 'delayResponse') {
    inbound.delay(dice.scale(100, delayMsMax));
  } else if (fault === 'proxyFailure') {
    respondAsProxy(world, endpoint, [500, 502, 503, 504]);
  } else if (fault === 'cutResponse' || fault === 'cutBody') {
    inbound.send(bytes.subarray(0, fault === 'cutBody' ? -dice.scale(1, bytes.length) : 0));
    endpoint.cut();
  }
}

function respondAsProxy({ dice }: World, { outbound, peer }: Endpoint, statuses: readonly number[]): void {
  const status = dice.pick(statuses);
  const [type, body] = dice.chance(0.3)
    ? ['application/json', `{"message":"no route","code":${status}}`]
    : ['text/html', `<html><h1>${status}</h1></html>\n`];
  const head = `HTTP/1.1 ${status} Proxy\r\nconnection: close\r\ncontent-type: ${type}\r\ncontent-length: ${body.length}`;
  peer.outbound.send(Buffer.from(`${head}\r\n\r\n${body}`));
  outbound.send('reset');
  outbound.isSilent = true;
  peer.outbound.isSilent = true;
}
