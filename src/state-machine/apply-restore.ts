import type { RestoreCommand } from './commands/commands.js';
import { stagingPatienceMs } from './commands/commands.js';
import { LeaseTable } from './leases/lease-table.js';
import { RestoreStaging } from './state/restore-staging.js';
import type { ResultOf } from './commands/result-handlers.js';
import type { RestoreRefusal } from './commands/results.js';
import type { StoreState } from './state/store-state.js';

type Step<Name extends RestoreCommand['step']> = Extract<RestoreCommand, { step: Name }>;

/** Applies one step of a restore. The result `written` means that the restored keys are active. */
export function applyRestore(state: StoreState, command: RestoreCommand): ResultOf<RestoreCommand> {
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

/** Discards the staging area if the restore has made no progress for {@link stagingPatienceMs}. */
export function expireStaging(state: StoreState): void {
  if (state.staging !== null && state.lastTimeMs >= state.staging.position.untilMs) {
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

function addChunk(state: StoreState, step: Step<'chunk'>): ResultOf<RestoreCommand> {
  const { staging, level } = state;
  if (staging?.position.id !== step.id) {
    return refused('unknown');
  }
  const refusal = staging.add(step, { level, untilMs: state.lastTimeMs + stagingPatienceMs });
  if (refusal === null) {
    return { kind: 'staged' };
  }
  state.staging = null;
  return refused(refusal);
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
