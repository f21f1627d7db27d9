import type { IncomingMessage, Server } from 'node:http';

type Socket = IncomingMessage['socket'];

const SWEEP_INTERVAL_MS_MAX = 1000;

interface Idleness {
  /** 0 while a request is being handled. */
  timeoutMs: number;
  /** The first sweep that found the connection as it is now; null until then. */
  seen: { readonly atMs: number; readonly bytesRead: number } | null;
}

/**
 * Closes connections after the keep-alive timeout, up to two sweeps late. It replaces the timer that Node creates for every response and
 * cancels at the next request.
 */
export function expireIdleConnections(server: Server): void {
  const connections = new Map<Socket, Idleness>();
  server.on('connection', (socket: Socket) => {
    const idleness: Idleness = { timeoutMs: 0, seen: null };
    connections.set(socket, idleness);
    socket.once('close', () => connections.delete(socket));
    socket.setTimeout = (timeoutMs: number): Socket => {
      idleness.timeoutMs = timeoutMs;
      idleness.seen = null;
      return socket;
    };
  });
  server.on('listening', () => {
    const intervalMs = Math.min(SWEEP_INTERVAL_MS_MAX, server.keepAliveTimeout / 4);
    const sweeps = setInterval(sweep, intervalMs, connections).unref();
    server.once('close', () => {
      clearInterval(sweeps);
    });
  });
}

function sweep(connections: ReadonlyMap<Socket, Idleness>): void {
  const nowMs = performance.now();
  for (const [socket, idleness] of connections) {
    if (idleness.timeoutMs === 0) {
      continue;
    }
    const { bytesRead } = socket;
    if (idleness.seen?.bytesRead !== bytesRead) {
      idleness.seen = { atMs: nowMs, bytesRead };
    } else if (nowMs - idleness.seen.atMs >= idleness.timeoutMs) {
      socket.destroy();
    }
  }
}
