import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { RecoverRequest } from '../../platform/config/reading/offline-commands.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { storageOptions } from '../../storage/storage.config.js';
import { RescueRefusedError } from '../../consensus/callers/consensus.errors.js';
import { newClusterId } from '../../consensus/start/bootstrap.js';
import { loadState } from '../../consensus/start/load-state.js';
import type { Stores } from '../../consensus/start/load-state.js';
import { planRecovery } from '../../consensus/start/recovery.js';
import { nextEpoch } from '../../shared/rules/cluster-epoch.js';
import { runOffline, withStores } from './offline.js';
import { recoveryCommands } from '../recovery-commands.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { logFile } from '../../storage/sqlite/data-files.js';
import type { StorageOptions } from '../../storage/storage.config.js';

interface NextEpoch {
  readonly clusterId: string;
  readonly uncommittedCount: number;
}

/**
 * Makes a stopped member the only voter of a new epoch of a cluster that has lost its majority for good. Then the process
 * ends. The node is started with its usual flags, and the others join it with empty disks.
 *
 * All data are read and verified as at a start before anything is changed, and one transaction makes every change.
 */
export async function recoverData(request: RecoverRequest, settings: Settings): Promise<void> {
  await runOffline('Recover', settings, async (logger) => {
    const { clusterId, uncommittedCount } = await startNextEpoch(request, settings);
    const [self, ...others] = request.keep;
    logger.log(
      `every entry is kept, ${uncommittedCount} of which may never have been acknowledged: ${self.id} is the only voter of cluster ${clusterId}`,
    );
    const awaited = others.length === 0 ? 'other nodes' : others.map(({ id }) => id).join(', ');
    logger.log(
      `start it with its own flags; let ${awaited} join with empty disks, --join ${self.httpAddr}. Data of the former epoch are refused`,
    );
  });
}

/** The change to the data alone. Their stores must be closed. */
export function startNextEpoch(request: RecoverRequest, settings: Settings): Promise<NextEpoch> {
  return withStores(existing(settings), (stores) => writeNextEpoch(stores, request));
}

/** Does not create a missing directory or schema, because its name is probably mistyped. */
function existing(settings: Settings): StorageOptions {
  const options = storageOptions(settings);
  if (options.kind === 'postgres') {
    return { ...options, isRecovery: true };
  }
  if (!existsSync(join(options.dataDir, logFile))) {
    throw new RescueRefusedError(`there are no data in ${options.dataDir}: nothing to recover`);
  }
  return options;
}

/** Opens the stores and makes the change. The caller closes them. */
export async function writeNextEpoch(stores: Stores, { keep, bump: revisionBump }: RecoverRequest): Promise<NextEpoch> {
  const [self] = keep;
  const store = new KeyValueStore();
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
  const found = await loadState(stores, store, self.id);
  const commands = recoveryCommands(store, found.durable, revisionBump);
  // A node may start in this process next.
  store.reset();
  const { clusterId } = found.identity;
  if (clusterId === null) {
    throw new RescueRefusedError(`the data of ${self.id} belong to no cluster: there is nothing to recover`);
  }
  const { write, uncommittedCount } = planRecovery(found, keep, commands);
  const next = nextEpoch(clusterId, newClusterId());
  await stores.log.setClusterId(next, write);
  return { clusterId: next, uncommittedCount };
}
