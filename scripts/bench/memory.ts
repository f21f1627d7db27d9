import { command } from './command.js';
import { fill } from './load/block.js';
import { sendInTurn } from './load/send.js';
import { put, requestsOf } from './load/workloads.js';
import { memoryOf } from './processes.js';
import { startEtcd } from './systems/etcd.js';
import { RaftdbCluster } from './systems/raftdb.js';
import type { System } from './systems/system.js';

const CLIENTS = 64;
/** Taken while keys are overwritten. */
const SAMPLES = 8;

/**
 * Resident memory of three nodes of raftdb, then of three of etcd: empty, filled, and while keys are overwritten. etcd maps its
 * file into memory, so the memory without mapped files is shown as well. It keeps old revisions, as by default.
 */
export const memory = command({ keys: 1_000_000, minutes: 2 }, async (size) => {
  const tables: Record<string, Record<string, object>> = {};
  for (const start of [() => RaftdbCluster.start(), startEtcd]) {
    const system = await start();
    if (system !== null) {
      try {
        tables[`three nodes of ${system.name} after`] = await samplesOf(system, size);
      } finally {
        await system.stop();
      }
    }
  }
  return { tables };
});

async function samplesOf(
  system: System,
  { keys, minutes }: { readonly keys: number; readonly minutes: number },
): Promise<Record<string, object>> {
  const samples: Record<string, object> = {};
  const sample = (when: string, writes: number): void => {
    const found = system.pids.map(memoryOf);
    const sum = (figure: 'resident' | 'own'): number => found.reduce((total, each) => total + each[figure], 0);
    samples[when] = { writes, residentMib: sum('resident'), ownMib: sum('own') };
    console.log(`${system.name} after ${when}: ${JSON.stringify(samples[when])}`);
  };
  sample('its start', 0);
  await fill(system, keys);
  sample('being filled', keys);
  const requests = requestsOf(put({ clients: CLIENTS, keys }), system.dialect);
  const seconds = Math.ceil((minutes * 60) / SAMPLES);
  let writes = keys;
  for (let count = 1; count <= SAMPLES && minutes > 0; count += 1) {
    const [url = ''] = await system.urls();
    writes += (await sendInTurn({ url, clients: CLIENTS, seconds, requests })).count;
    sample(`${count * seconds} s of writes`, writes);
  }
  return samples;
}
