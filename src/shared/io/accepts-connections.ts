import { once } from 'node:events';
import { connect } from 'node:net';
import { socketLookup } from './name-resolver.js';

/** Whether a program listens at an address, even a frozen one. Nothing is sent. */
export async function acceptsConnections(
  { host, port }: { readonly host: string; readonly port: number },
  timeoutMs: number,
): Promise<boolean> {
  const socket = connect({ host, port, lookup: socketLookup() });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
