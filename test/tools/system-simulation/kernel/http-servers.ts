/** Removes what would differ between two runs from the native part of a listening HTTP server. Other servers stay unchanged. */
import type { Server, Socket } from 'node:net';

type ConnectionList = Record<'all' | 'idle', () => { readonly socket: Socket }[]>;

/** Node measures `headersTimeout` by the real clock. */
export function stopHeaderTimeouts(server: Server): void {
  clearInterval(internalOf(server, 'http.server.connectionsCheckingInterval') as NodeJS.Timeout | undefined);
}

/** At a shutdown, Node closes idle connections in the order of their memory addresses. */
export function listConnectionsByArrival(server: Server): void {
  const list = internalOf(server, 'http.server.connections') as ConnectionList | undefined;
  if (list === undefined) {
    return;
  }
  const positions = new WeakMap<Socket, number>();
  let count = 0;
  server.on('connection', (socket) => positions.set(socket, count++));
  const positionOf = (socket: Socket): number => positions.get(socket) ?? 0;
  for (const method of ['all', 'idle'] as const) {
    const unordered = list[method].bind(list);
    list[method] = () => unordered().sort((one, other) => positionOf(one.socket) - positionOf(other.socket));
  }
}

function internalOf(server: Server, name: string): unknown {
  const key = Object.getOwnPropertySymbols(server).find(({ description }) => description === name);
  return key && Reflect.get(server, key);
}
