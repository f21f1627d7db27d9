import net, { Server, Socket } from 'node:net';
import { Endpoint } from './endpoint.js';
import { listConnectionsByArrival, stopHeaderTimeouts } from './http-servers.js';
import type { Kernel } from './kernel.js';
import { SimulatedSocket } from './simulated-socket.js';

type Arguments = [{ readonly host: string; readonly port: number | string }, (() => void) | null];

/** Members that Node does not document. */
interface ServerInternals {
  readonly allowHalfOpen: boolean;
  _handle: object | null;
  _connections: number;
  _emitCloseIfDrained(): void;
}

/**
 * Replaces `connect` and `listen`, so that everything above them is real: HTTP, its agents, and Nest's TCP transport.
 *
 * @returns A function that puts the real ones back.
 */
export function replaceSockets(kernel: () => Kernel): () => void {
  const [realConnect, realListen] = [Reflect.get(Socket.prototype, 'connect'), Reflect.get(Server.prototype, 'listen')];
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    return connect(kernel(), this, normalize(args));
  };
  Server.prototype.listen = function (this: Server & ServerInternals, ...args: unknown[]) {
    return listen(kernel(), this, normalize(args));
  };
  return () => {
    Socket.prototype.connect = realConnect;
    Server.prototype.listen = realListen;
  };
}

function normalize(args: unknown[]): Arguments {
  const normalizeArgs = Reflect.get(net, '_normalizeArgs') as (args: unknown[]) => Arguments;
  return Array.isArray(args[0]) ? (args[0] as Arguments) : normalizeArgs(args);
}

function connect({ network, current }: Kernel, socket: Socket, [{ host, port }, onConnect]: Arguments): Socket {
  if (onConnect !== null) {
    socket.once('connect', onConnect);
  }
  Object.assign(socket, { connecting: true });
  return SimulatedSocket.attach(socket, Endpoint.connect(network, current, { host, port: Number(port) }));
}

function listen({ network, current }: Kernel, server: Server & ServerInternals, given: Arguments): Server {
  const [{ host, port }, onListening] = given;
  const address = `${host}:${port}`;
  if (network.listeners.has(address)) {
    const error = Object.assign(new Error(`listen EADDRINUSE ${address}`), { code: 'EADDRINUSE' });
    current.post(() => server.emit('error', error));
    return server;
  }
  network.listeners.set(address, { process: current, accept: accept.bind(undefined, server) });
  server._handle = {
    getsockname: (out: object) => void Object.assign(out, { address: host, port, family: 'IPv4' }),
    close: () => network.listeners.delete(address),
  };
  if (onListening !== null) {
    server.once('listening', onListening);
  }
  process.nextTick(() => {
    server.emit('listening');
    stopHeaderTimeouts(server);
    listConnectionsByArrival(server);
  });
  return server;
}

function accept(server: Server & ServerInternals, endpoint: Endpoint): void {
  if (!server.listening) {
    endpoint.reset();
    return;
  }
  const socket = SimulatedSocket.attach(new Socket({ allowHalfOpen: server.allowHalfOpen }), endpoint);
  server._connections += 1;
  socket.once('close', () => {
    server._connections -= 1;
    server._emitCloseIfDrained();
  });
  server.emit('connection', Object.assign(socket, { server }));
  endpoint.process?.post(endpoint.notify);
}
