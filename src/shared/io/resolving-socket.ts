import { Socket } from 'node:net';
import { socketLookup } from './name-resolver.js';

/** For a library that takes a socket but no `lookup`, and connects it either to a port and a host or to a path. */
export class ResolvingSocket extends Socket {
  override connect(portOrPath: unknown, host?: unknown): this {
    return typeof host === 'string'
      ? super.connect({ port: Number(portOrPath), host, lookup: socketLookup() })
      : super.connect(String(portOrPath));
  }
}
