import type { RestoreCommand } from './commands/commands.js';
import { stagingPatienceMs } from './commands/commands.js';
import { LeaseTable } from './leases/lease-table.js';
import { RestoreStaging } from './restore/restore-staging.js';
import type { GrowthResultOf, Result, ResultOf } from './commands/result-handlers.js';
import type { RestoreRefusal } from './commands/results.js';
import type { StoreState } from './state/store-state.js';
import { usedBytes } from './state/usage.js';

type Step<Name extends RestoreCommand['step']> = Extract<RestoreCommand, { step: Name }>;

/**
 * Multiples of the quota for the active and the staged keys together. A chunk is `refused` a little above the quota, so that the
 * backup of a full store fits beside a few leases and locks. Clients' writes come first: if they take the room, the staged keys are
 * `discarded`.
 */
const stagingLimits = { refused: 1 + 1 / 64, discarded: 1 + 1 / 32 } as const;

/** Applies one step of a restore. The result `written` means that the restored keys are active. */
export function applyRestore(state: StoreState, command: RestoreCommand): GrowthResultOf<RestoreCommand> {
  switch (command.step) {
    case 'begin':
      return begin(state, command);
    case 'chunk':
      return addChunk(state, command);
    case 'commit':
      return commit(state, command);
    case 'abort':
      return forgetStaging(state, command.id);
  }
}

/** Discards the staging area if the restore has made no progress for {@link stagingPatienceMs}, or has lost its room. */
export function expireStaging(state: StoreState): void {
  if (
    state.staging !== null &&
    (state.lastTimeMs >= state.staging.position.untilMs || stagingRefusal(state, stagingLimits.discarded) !== null)
  ) {
    state.staging = null;
  }
}

/** Discards the staging area if it belongs to restore `id`. */
export function forgetStaging(state: StoreState, id: string): ResultOf<RestoreCommand> {
  if (state.staging?.position.id === id) {
    state.staging = null;
  }
  return { kind: 'staged' };
}

/** A repeated `begin` keeps the staging area: a sender that got no answer repeats the step. */
function begin(state: StoreState, { id, backupRevision, bump }: Step<'begin'>): ResultOf<RestoreCommand> {
  if (state.staging?.position.id === id) {
    return { kind: 'staged' };
  }
  const targetRevision = Math.max(state.revision, backupRevision) + bump;
  if (bump < 1 || !Number.isSafeInteger(targetRevision)) {
    return refused('outrun');
  }
  const untilMs = state.lastTimeMs + stagingPatienceMs;
  state.staging = new RestoreStaging({ id, backupRevision, targetRevision, untilMs, nextChunk: 0 });
  return { kind: 'staged' };
}

function addChunk(state: StoreState, step: Step<'chunk'>): GrowthResultOf<RestoreCommand> {
  const { staging, level } = state;
  if (staging?.position.id !== step.id) {
    return refused('unknown');
  }
  const reason = staging.add(step, { level, untilMs: state.lastTimeMs + stagingPatienceMs });
  const refusal = reason === null ? stagingRefusal(state, stagingLimits.refused) : refused(reason);
  if (refusal === null) {
    return { kind: 'staged' };
  }
  state.staging = null;
  return refusal;
}

function stagingRefusal(state: StoreState, multiple: number): Result<'quotaExceeded'> | null {
  const quota = state.capacities.lowest;
  const stagedBytes = state.staging?.map.usedBytes ?? 0;
  if (quota === null || stagedBytes === 0) {
    return null;
  }
  const used = usedBytes(state, quota) + stagedBytes;
  return used > quota.storeBytes * multiple
    ? { kind: 'quotaExceeded', usedBytes: used, limitBytes: quota.storeBytes }
    : null;
}

function commit(state: StoreState, { id, chunkCount, keyCount }: Step<'commit'>): ResultOf<RestoreCommand> {
  const { staging } = state;
  if (staging?.position.id !== id) {
    return refused('unknown');
  }
  state.staging = null;
  const { targetRevision, nextChunk } = staging.position;
  if (nextChunk !== chunkCount || staging.map.keyCount !== keyCount) {
    return refused('outOfOrder');
  }
  if (state.revision >= targetRevision) {
    return refused('outrun');
  }
  state.keys = staging.map;
  // Their keys are gone: whoever renews one has to know that.
  state.leases = new LeaseTable();
  state.revision = targetRevision;
  state.restartHistory();
  return { kind: 'written', revision: targetRevision };
}

function refused(reason: RestoreRefusal): ResultOf<RestoreCommand> {
  return { kind: 'restoreRefused', reason };
}
