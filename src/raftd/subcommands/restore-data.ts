import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Logger } from '@nestjs/common';
import { counted } from '../../shared/lib/counted.js';
import { securingCommands } from '../../services/auth/securing-commands.js';
import { leftOutText, refusalTexts, RestoreSteps } from '../../services/backup/restore-steps.js';
import type { RestoreRequest } from '../../platform/config/reading/offline-commands.js';
import { usableBytes } from '../../platform/config/table/memory-budget.js';
import type { Settings } from '../../platform/config/table/settings.js';
import {
  bootstrapHardState,
  bootstrapMembers,
  bootstrapPosition,
  newClusterId,
} from '../../consensus/start/bootstrap.js';
import { storageOptions } from '../../storage/storage.config.js';
import type { SnapshotPlan } from '../../consensus/contract/loop-effects.js';
import { MonotonicClock } from '../../consensus/loop/monotonic-clock.js';
import { SliceScheduler } from '../../consensus/loop/slice-scheduler.js';
import { writeSnapshot } from '../../consensus/snapshots/write-snapshot.js';
import { runOffline, withStores } from './offline.js';
import { lowestBase } from '../../shared/rules/revision-bump.js';
import { sizeText } from '../../shared/lib/size-text.js';
import type { StoredLog } from '../../consensus/ports/log-store.port.js';
import { encodeCommand, handleResult, KeyValueStore, levelMax } from '../../state-machine/index.js';
import type { Command, RestoreCommand, ResultHandlers, ResultKindOf } from '../../state-machine/index.js';
import { StorageError } from '../../storage/errors/storage.errors.js';

/** Milliseconds between two log lines about the progress of a long restore. */
const progressMs = 1000;

/**
 * Creates the data of the first node of a new cluster from a backup. Then the process ends. The node is started with the
 * same settings, and others join it.
 *
 * The whole backup is read and verified before anything is written, and the snapshot is durable before the log says so.
 */
export async function restoreData(request: RestoreRequest, settings: Settings): Promise<void> {
  await runOffline('Restore', settings, async (logger) => {
    const { store, steps } = await readBackup(request, settings);
    if (steps.header?.requiresTokens === true && settings.rootTokenFile === null && !request.allowsOpen) {
      throw new StorageError(
        'UNUSABLE',
        'the backup is of a cluster that required tokens: add --root-token-file, or --allow-open; nothing was changed',
      );
    }
    for (const data of securingCommands(settings.rootTokenFile)) {
      store.apply({ index: 0, timeMs: 0, data });
    }
    const clusterId = await writeData(store, settings);
    logger.log(
      `${settings.id} has ${counted(store.peek().keyspace.keyCount, 'key')} at revision ${store.revision()}${leftOutText(steps.leftOut)}`,
    );
    if (settings.rootTokenFile === null) {
      logger.warn('anyone can read and write these keys, unless the node has --root-token-file at its first start');
    }
    if ((steps.header?.tokenCount ?? 0) > 0) {
      logger.warn('the tokens of the backup are not restored yet: run `raftctl restore --tokens-only` after the start');
    }
    logger.log(`the new cluster is ${clusterId}: start the node with the same flags, and let others join it`);
  });
}

/** @throws MalformedBytesError if the file is not a complete backup, StorageError if it cannot be read. */
async function readBackup(
  { file, bump }: RestoreRequest,
  settings: Settings,
): Promise<{ store: KeyValueStore; steps: RestoreSteps }> {
  const { size } = await stat(file).catch(unreadable);
  const store = new KeyValueStore();
  const nowMs = Date.now();
  const steps = new RestoreSteps('restore', { bump, storeRevision: 0, base: lowestBase(bump, nowMs) }, nowMs);
  const progress = startProgress(size);
  let index = 0;
  const apply = <C extends Command>(command: C, handlers: ResultHandlers<ResultKindOf<C>, void>): void => {
    index += 1;
    handleResult(store.apply({ index, timeMs: 0, data: encodeCommand({ idempotency: null, command }) }), handlers);
  };
  const applyAll = (commands: Iterable<RestoreCommand>): void => {
    for (const command of commands) {
      apply(command, {
        staged: () => undefined,
        written: () => undefined,
        restoreRefused: ({ reason }) => {
          throw new StorageError('CORRUPT', refusalTexts[reason]);
        },
      });
    }
  };
  apply({ kind: 'level', level: levelMax, revisionBump: 0 }, { levelRaised: () => undefined });
  try {
    for await (const piece of createReadStream(file)) {
      applyAll(steps.add(piece as Buffer));
      requireMemory(store, settings);
      progress.add((piece as Buffer).length);
    }
  } catch (error) {
    throw error instanceof Error && 'syscall' in error ? unreadable(error) : error;
  }
  applyAll(steps.end());
  return { store, steps };
}

/** A backup above the quota is restored, so that keys can be deleted from it, as long as the node can load it at all. */
function requireMemory(store: KeyValueStore, { memoryBytes, storeBytesMax }: Settings): void {
  if (store.peek().memoryBytes > Math.max(storeBytesMax, usableBytes(memoryBytes))) {
    throw new StorageError(
      'UNUSABLE',
      `the backup does not fit into ${sizeText(memoryBytes)} of memory: give the node more; nothing was changed`,
    );
  }
}

function startProgress(size: number): { add(bytes: number): void } {
  const logger = new Logger('Restore');
  let [read, shownMs] = [0, performance.now()];
  return {
    add(bytes) {
      read += bytes;
      if (performance.now() - shownMs > progressMs) {
        shownMs = performance.now();
        logger.log(`${Math.floor((100 * read) / Math.max(1, size))} % of the backup is read`);
      }
    },
  };
}

/** @returns Id of the new cluster. @throws StorageError if there are data already, or they cannot be written. */
function writeData(store: KeyValueStore, settings: Settings): Promise<string> {
  return withStores(storageOptions(settings), async ({ log, snapshots }) => {
    const opened = await log.open(settings.id);
    requireEmpty(opened);
    await log.convert();
    await writeSnapshot(
      snapshots,
      bootstrapPlan(store, { settings, opened }),
      new SliceScheduler(new MonotonicClock()),
    );
    const clusterId = newClusterId();
    await log.setClusterId(clusterId, { reset: bootstrapPosition, entries: [], hardState: bootstrapHardState });
    return clusterId;
  });
}

function requireEmpty({ identity, hardState, entries }: StoredLog): void {
  if (hardState !== null || entries.length > 0 || identity.clusterId !== null) {
    throw new StorageError(
      'UNUSABLE',
      `the data of ${identity.nodeId} are not empty: restore into an empty directory or schema`,
    );
  }
}

/** The restored state takes the position of the entry that bootstraps a cluster. */
function bootstrapPlan(
  store: KeyValueStore,
  { settings, opened }: { readonly settings: Settings; readonly opened: StoredLog },
): SnapshotPlan {
  const { haddr: httpAddr, raddr: raftAddr } = settings;
  const { index: lastIncludedIndex, term: lastIncludedTerm } = bootstrapPosition;
  const { nodeId: id, instanceId } = opened.identity;
  const configuration = bootstrapMembers([{ id, instanceId, httpAddr, raftAddr }]);
  return {
    position: { lastIncludedIndex, lastIncludedTerm, lastIncludedTimeMs: 0, configuration },
    pieces: store.snapshot(),
  };
}

function unreadable(error: unknown): never {
  throw new StorageError('UNUSABLE', `the backup cannot be read (${error instanceof Error ? error.message : ''})`);
}
