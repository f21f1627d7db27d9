import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { HeldLock, RaftdbClient } from '../../../packages/client/src/index.js';
import { ttlSeconds, watchedPrefix } from './traffic.js';
import type { Application } from './traffic.js';

const ttl = `${ttlSeconds}s`;

interface Clients {
  readonly client: RaftdbClient;
  /** Checks the lock and the registration in the store. */
  readonly witness: RaftdbClient;
}

/** The application ends when its client is closed. */
export async function raftdbApplication(id: string, { client, witness }: Clients): Promise<Application> {
  const arrivalsMs = await recordArrivals(client);
  const held = await holdLock(client, `locks/${id}`);
  await client.register('services', id, { id, ttl });
  // A client that loses its registration registers again, so the key's presence proves nothing.
  const revision = async (): Promise<number | undefined> =>
    (await witness.getItem(`services/${id}`, { level: 'consistent' }))?.modRevision;
  const registeredAt = await revision();
  assert.ok(registeredAt !== undefined, `${id} is not registered`);
  return {
    arrivalsMs,
    put: (key) => client.put(key, id),
    kept: async () => ({
      lock: (await witness.holder(`locks/${id}`))?.fence === held.fence && !held.signal.aborted,
      registration: (await revision()) === registeredAt,
    }),
  };
}

/** Resolves once the watch is connected. A watch that fails later shows as missing events. */
async function recordArrivals(client: RaftdbClient): Promise<ReadonlyMap<string, number>> {
  const arrivalsMs = new Map<string, number>();
  const events = client.watch({ prefixes: watchedPrefix, initial: true });
  await events.next();
  const record = async (): Promise<void> => {
    for await (const event of events) {
      for (const { key } of event.type === 'change' ? event.changes : []) {
        arrivalsMs.set(key, performance.now());
      }
    }
  };
  record().catch(console.error);
  return arrivalsMs;
}

function holdLock(client: RaftdbClient, name: string): Promise<HeldLock> {
  return new Promise((resolve, reject) => {
    const hold = (held: HeldLock): Promise<unknown> => {
      resolve(held);
      return once(held.signal, 'abort');
    };
    client.lock(name, { ttl }, hold).catch(reject);
  });
}
