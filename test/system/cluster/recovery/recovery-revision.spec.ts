import { beforeEach, expect, it } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { withStores } from '../../../../src/raftd/subcommands/offline.js';
import { startNextEpoch } from '../../../../src/raftd/subcommands/recover-data.js';
import { storageOptions } from '../../../../src/storage/storage.config.js';
import { bootstrapWrite } from '../../../../src/consensus/start/bootstrap.js';
import { encodeText } from '../../../../src/shared/lib/bytes.js';
import type { Entry } from '../../../../src/raft/index.js';
import { encodeCommand, KeyValueStore } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import { defaultSettings } from '../../../support/http/http-harness.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

/** Below the default, so that the clock adds nothing. */
const bump = 1_000_000;
const self = { id: 'node01', httpAddr: 'one.test:8091', raftAddr: 'one.test:8089' };

let dataDir: string;

beforeEach(() => {
  Logger.overrideLogger(false);
  dataDir = temporaryFolder();
});

/**
 * Each of the leases from 2 on holds a lock, waits for that of the lease before it, and runs out unnoticed. Then the first lock is
 * released. A grant ends the overdue lease of its waiter, which frees the next lock.
 */
function logWithChain(level: number, waiters: number): readonly (readonly [timeMs: number, Command])[] {
  const acquire = (lock: number, lease: number): Command => {
    const request = { name: `lock-${lock}`, lease, ttlMs: lease === 1 ? 60_000 : 1000, value: encodeText('1') };
    return { kind: 'lock', step: 'acquire', ...request, waits: true, asker: 0 };
  };
  const chain = Array.from({ length: waiters }, (_, n) => [acquire(n + 2, n + 2), acquire(n + 1, n + 2)]).flat();
  const setup: Command[] = [{ kind: 'level', level, revisionBump: 0 }, acquire(1, 1), ...chain];
  return [
    ...setup.map((command) => [0, command] as const),
    [1100, { kind: 'lock', step: 'release', name: 'lock-1', fence: 1 }],
  ];
}

function replay(entries: readonly Entry[]): KeyValueStore {
  const store = new KeyValueStore();
  for (const entry of entries.filter(({ kind }) => kind === 'command')) {
    store.apply(entry);
  }
  return store;
}

it.each([
  { level: 4, waiters: 1, pendingGrants: 0 },
  { level: 4, waiters: 2, pendingGrants: 1 },
  { level: 4, waiters: 6, pendingGrants: 5 },
  { level: 5, waiters: 6, pendingGrants: 0 },
])(
  'a recovery raises the revision at level $level with $pendingGrants pending lock grants',
  async ({ level, waiters, pendingGrants }) => {
    const settings = { ...defaultSettings(), dataDir };
    const commands = logWithChain(level, waiters).map(([timeMs, command], n): Entry => {
      const data = encodeCommand({ idempotency: null, command });
      return { index: n + 2, term: 1, kind: 'command', timeMs, proposal: null, data };
    });
    await withStores(storageOptions(settings), async ({ log }) => {
      const { identity } = await log.open(self.id);
      const write = bootstrapWrite([{ ...self, instanceId: identity.instanceId }]);
      await log.setClusterId('cluster', { ...write, entries: [...write.entries, ...commands] });
    });

    await startNextEpoch({ keep: [self], bump }, settings);

    const store = replay((await withStores(storageOptions(settings), ({ log }) => log.open(self.id))).entries);
    expect([store.revision(), store.level]).toEqual([replay(commands).revision() + pendingGrants + bump, level]);
    expect(store.read().locks.holder(`lock-${waiters}`)).toMatchObject({ lease: waiters + 1 });
  },
);
