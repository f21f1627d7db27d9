/** A program that keeps calling the replicas of the shop, and prints who has responded. */
import { setTimeout as sleep } from 'node:timers/promises';
import { RaftdbClient } from 'raftdb-client';

const store = new RaftdbClient(process.env.RAFTDB_ENDPOINTS ?? 'localhost:8091,localhost:8092,localhost:8093');
const shop = await store.discover<{ readonly url: string }>('services/shop');

async function call(): Promise<string> {
  const replica = shop.pick();
  if (replica === undefined) {
    return 'failed: no replica is listed';
  }
  const response = await fetch(`${replica.value.url}/replica`, { signal: AbortSignal.timeout(20_000) });
  return response.ok ? `${replica.value.url} ${await response.text()}` : `failed: status ${response.status}`;
}

for (;;) {
  console.log(await call().catch((error: unknown) => `failed: ${String(error)}`));
  await sleep(Number(process.env.PAUSE_MS ?? 500));
}
