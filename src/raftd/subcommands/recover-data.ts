import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MemberClient } from '../../cluster/client/member-client.js';
import { runningMembers } from '../../cluster/recovery/running-members.js';
import { NodeTls } from '../../platform/tls/node-tls.js';
import { NodeSecrets } from '../../services/auth/node-secrets.js';
import type { Member } from '../../raft/index.js';
import type { RecoverCommand, RecoverRequest } from '../../platform/config/reading/offline-commands.js';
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

/** Receives the other members before anything is changed. It rejects to refuse the recovery. */
type Approval = (clusterId: string, others: readonly Member[]) => Promise<void>;

/**
 * Makes a stopped member the only voter of a new epoch of a cluster that has lost its majority for good. Then the process
 * ends. The node is started with its usual flags, and the others join it with empty disks.
 *
 * All data are read and verified as at a start before anything is changed, and one transaction makes every change.
 */
export async function recoverData(request: RecoverCommand, settings: Settings): Promise<void> {
  await runOffline('Recover', settings, async (logger) => {
    const approve = request.isForced ? undefined : requireStopped.bind(null, settings);
    const { clusterId, uncommittedCount } = await startNextEpoch(request, settings, approve);
    const [self, ...others] = request.keep;
    logger.log(
      `every stored entry is kept, ${uncommittedCount} of which may never have been acknowledged: ${self.id} is the only voter of cluster ${clusterId}`,
    );
    const awaited = others.length === 0 ? 'other nodes' : others.map(({ id }) => id).join(', ');
    logger.log(
      `start it with its own flags; let ${awaited} join with empty disks, --join ${self.httpAddr}. Data of the former epoch are refused`,
    );
  });
}

async function requireStopped(settings: Settings, clusterId: string, others: readonly Member[]): Promise<void> {
  const client = new MemberClient(await NodeTls.open(settings), new NodeSecrets(settings));
  const running = await runningMembers(client, clusterId, others);
  if (running.length > 0) {
    throw new RescueRefusedError(
      `a recovery could split the cluster, because ${running.join('; ')}; start this node again, or replace it. If raftctl recovery ` +
        'says that the quorum is lost, stop all survivors first. --force skips this check. Nothing was changed',
    );
  }
}

/** The change to the data alone. Their stores must be closed. */
export function startNextEpoch(request: RecoverRequest, settings: Settings, approve?: Approval): Promise<NextEpoch> {
  return withStores(existing(settings), (stores) => writeNextEpoch(stores, request, approve));
}

/** Does not create a missing directory or schema, because its name is probably mistyped. */
function existing(settings: Settings): StorageOptions {
  const options = storageOptions(settings);
  if (options.kind === 'sqlite' && !existsSync(join(options.dataDir, logFile))) {
    throw new RescueRefusedError(`there are no data in ${options.dataDir}: nothing to recover`);
  }
  return { ...options, isRecovery: true };
}

/** Opens the stores and makes the change. The caller closes them. */
export async function writeNextEpoch(
  stores: Stores,
  { keep, bump: revisionBump }: RecoverRequest,
  approve?: Approval,
): Promise<NextEpoch> {
  const [self] = keep;
  const store = new KeyValueStore();
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the port is met by structure
  const found = await loadState(stores, store, self.id);
  const commands = recoveryCommands(store, found.durable, revisionBump);
  // A node may start in this process next.
  store.reset();
  const { clusterId } = found.identity;
  if (clusterId === null) {
    throw new RescueRefusedError(
      `the data of ${self.id} belong to no cluster: there is nothing to recover. Set them aside, and restore a backup or start empty`,
    );
  }
  const { write, uncommittedCount, others } = planRecovery(found, keep, commands);
  await approve?.(clusterId, others);
  const next = nextEpoch(clusterId, newClusterId());
  await stores.log.setClusterId(next, write);
  return { clusterId: next, uncommittedCount };
}
