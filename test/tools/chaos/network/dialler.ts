import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';

/** How long a dialler may take to send its first bytes, in milliseconds. */
const firstBytesWithinMs = 5000;

/** The node that opened a connection, and the bytes read so far. */
export interface Dialler {
  readonly nodeId: string;
  readonly head: Buffer;
}

/**
 * Identifies the node behind a new connection without decrypting it.
 *
 * @param folder - Where `record-dials.mjs` records each connection before its first bytes are sent.
 * @throws if no bytes arrive, or the connection is not a node's.
 */
export async function readDialler(socket: Socket, folder: string): Promise<Dialler> {
  const file = join(folder, [socket.remotePort, socket.localPort].join('-'));
  socket.once('data', () => socket.pause());
  const [head] = (await once(socket, 'data', { signal: AbortSignal.timeout(firstBytesWithinMs) })) as [Buffer];
  const nodeId = readFileSync(file, 'utf8');
  rmSync(file);
  return { nodeId, head };
}
