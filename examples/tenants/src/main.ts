import { setTimeout as sleep } from 'node:timers/promises';
import { RaftdbClient } from 'raftdb-client';
import type { HeldLock } from 'raftdb-client';
import { distribute } from './distribute.js';

const store = new RaftdbClient(process.env.RAFTDB_ENDPOINTS ?? 'localhost:8091,localhost:8092,localhost:8093');

// Closing the client passes the tenants on at once. Otherwise the other replicas would wait for the TTL.
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => void store.close());
}

async function serve(tenant: string, held: HeldLock): Promise<void> {
  console.log(`serving ${tenant}`);
  try {
    for (;;) {
      // Your work goes here. The store refuses this write once another replica has the tenant.
      await held.put(`tenants/${tenant}/synced`, { at: new Date(), by: process.pid });
      await sleep(2000, null, { signal: held.signal });
    }
  } finally {
    console.log(`released ${tenant}`);
  }
}

await distribute(store, 'locks/tenants', process.argv.slice(2), serve);
