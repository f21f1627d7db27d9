import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { RaftdbClient } from '../../packages/client/src/index.js';
import type { Findings } from './command.js';
import { atLeast, atMost } from './figures.js';

const CONNECTIONS_MAX = 128;
const TIMEOUT_MS = 300_000;

/** Starts all puts at once, while the same client holds a lock of 5 seconds. Rejects if the lock is lost. */
export async function measureBurst(
  endpoints: readonly string[],
  puts: number,
  value: string,
): Promise<Required<Findings>> {
  const ports = endpoints.map((url) => Number(new URL(url).port));
  const sockets = new Set<Socket>();
  const onSocket = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    socket.once('connect', () => ports.includes(socket.remotePort ?? 0) && sockets.add(socket));
  };
  subscribe('net.client.socket', onSocket);
  const store = new RaftdbClient({ endpoints, timeoutMs: TIMEOUT_MS });
  const sinceMs = performance.now();
  try {
    const results = await store.lock('locks/burst', { ttl: '5s' }, () =>
      Promise.allSettled(Array.from({ length: puts }, (_, index) => store.put(`burst/${index}`, value))),
    );
    const seconds = (performance.now() - sinceMs) / 1000;
    const succeeded = results.filter(({ status }) => status === 'fulfilled').length;
    const stored = await store.count('burst/', { level: 'consistent' });
    return {
      tables: {
        'a burst under a lock': { [`${puts} puts`]: { succeeded, stored, seconds, connections: sockets.size } },
      },
      goals: [
        atLeast(1, 'puts of the burst that are stored', Math.min(succeeded, stored) / puts),
        atMost(CONNECTIONS_MAX, 'connections opened for the burst', sockets.size),
      ],
    };
  } finally {
    unsubscribe('net.client.socket', onSocket);
    await store.close();
  }
}
