import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { canStartPostgres } from '../../support/postgres/postgres.js';
import { serverFaults } from '../../tools/chaos/fault-kinds.js';
import type { FaultKind } from '../../tools/chaos/fault-kinds.js';
import { runFreshSeed } from '../../tools/chaos/fresh-run.js';
import { batchesNote } from '../../tools/chaos/workload/shipped-client.js';

let afterTest = new AbortController();

beforeEach(() => {
  afterTest = new AbortController();
});

afterEach(() => {
  afterTest.abort();
});

/** Long enough for a machine on which every start of a node takes many seconds. */
const patienceMs = 900_000;

const runs = [
  ['nodes, disks and links fail for a minute', 'sqlite', 60, null],
  ['nodes, their Postgres server and links fail for half a minute', 'postgres', 30, null],
  ['an administrator works on Postgres for a minute', 'postgres', 60, Object.keys(serverFaults) as FaultKind[]],
] as const;

describe.each(runs)('while %s', (_what, storage, seconds, faults) => {
  (storage === 'sqlite' || canStartPostgres() ? it : it.skip)(
    'clients see one history, and nothing is lost or done twice',
    async () => {
      const result = await runFreshSeed(
        { workload: 'registers', storage, clientCount: 6, seconds, faults },
        afterTest.signal,
      );
      expect(result.recoveries.length).toBeGreaterThan(0);
      expect(result.tally.get('putMany ok') ?? 0).toBeGreaterThan(0);
      expect(result.notes.has(batchesNote)).toBe(true);
    },
    patienceMs,
  );
});
