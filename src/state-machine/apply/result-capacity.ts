import type { AuthCommand } from '../commands/auth-commands.js';
import { batchResultsBytesMax } from '../commands/batch-results.js';
import type { Command, LeaseCommand, LockCommand, RestoreCommand } from '../commands/commands.js';
import { boundedReleasesLevel, expiryLevel } from '../commands/levels.js';
import type { Result } from '../commands/result-handlers.js';
import { rememberedResultsBytesMax } from '../commands/transactions.js';
import type { IdempotencyEntry } from '../idempotency/idempotency-entry.js';
import { entryMemoryBytes } from '../idempotency/idempotency-table.js';
import { keyCost } from '../keyspace/index.js';
import type { Mutation } from '../keyspace/index.js';
import type { QuotaLimits } from '../quota/quota.js';
import type { State } from '../state.js';
import { growthOf, hasPut } from './growth.js';

/**
 * What becomes of a command under a quota when there is no room for its result.
 *
 * - `ordinary`: it is refused, unless it frees bytes.
 * - `overdraft`: it may exceed the room by a part of the reserve for results, even if it frees nothing.
 * - `release`: it ends a lease, a lock or a token, and is always executed. Its result may be dropped.
 * - `exempt`: it is always executed and remembered.
 * - `exemptFromExpiryLevel`: `exempt` from that level on, and `ordinary` below it.
 */
type Priority = 'ordinary' | 'overdraft' | 'release' | 'exempt' | 'exemptFromExpiryLevel';

type StepPriorities<Stepped extends { readonly step: string }> = Readonly<Record<Stepped['step'], Priority>>;

const leasePriorities: StepPriorities<LeaseCommand> = {
  grant: 'overdraft',
  keepAlive: 'overdraft',
  revoke: 'release',
  expire: 'overdraft',
};

const lockPriorities: StepPriorities<LockCommand> = {
  acquire: 'overdraft',
  renew: 'overdraft',
  leave: 'overdraft',
  release: 'release',
};

const restorePriorities: StepPriorities<RestoreCommand> = {
  // It only looks for the record of its `commit`.
  begin: 'exemptFromExpiryLevel',
  chunk: 'ordinary',
  // It is remembered only if it succeeds, which is once for each restore.
  commit: 'exempt',
  abort: 'ordinary',
};

const tokenPriorities: StepPriorities<AuthCommand> = {
  root: 'ordinary',
  create: 'ordinary',
  // An admin must be able to stop a client that fills the table.
  change: 'exemptFromExpiryLevel',
  remove: 'release',
  unbind: 'release',
  require: 'ordinary',
  expire: 'ordinary',
};

const overdraftPart = 1 / 2;

/** Returns why a command must not be executed because its result could not be remembered, or null. */
export function capacityRefusal(
  state: State,
  mutation: Mutation,
  { command, fingerprint }: { readonly command: Command; readonly fingerprint: string },
): Result<'idempotencyTableFull' | 'quotaExceeded'> | null {
  const { idempotency: table, quota } = state;
  const { limits } = quota;
  const entry = { key: mutation.requestKey, fingerprint };
  const resultBytes = resultBytesMax(command, state.level);
  if (limits === null) {
    return table.hasCapacityFor(entry, resultBytes) ? null : { kind: 'idempotencyTableFull' };
  }
  const neededBytes = entryMemoryBytes(entry, resultBytes);
  const missingBytes = neededBytes - capacityForResults(state, limits);
  if (missingBytes <= 0 && table.hasCapacityFor(entry, resultBytes)) {
    return null;
  }
  const priority = priorityOf(command);
  if (isAlwaysExecuted(priority, state.level)) {
    return null;
  }
  const freedBytes = -growthOf(state, command, mutation);
  if (freedBytes >= neededBytes || mayOverdraw(priority, { freedBytes, missingBytes }, limits)) {
    return null;
  }
  return missingBytes > 0 && addsData(command, freedBytes)
    ? { kind: 'quotaExceeded', usedBytes: quota.usedBytes(limits), limitBytes: limits.storeBytes }
    : { kind: 'idempotencyTableFull' };
}

/**
 * Whether the result of an executed command is stored. Only that of a release can lack room. Its retry then gets the refusal for a lock,
 * lease or token that is gone.
 */
export function isResultKept(state: State, command: Command, entry: IdempotencyEntry): boolean {
  const { limits } = state.quota;
  if (limits === null || state.level < boundedReleasesLevel || priorityOf(command) !== 'release') {
    return true;
  }
  return entryMemoryBytes(entry, 0) <= capacityForResults(state, limits) + limits.idempotencyBytes * overdraftPart;
}

/** Most bytes that the remembered result takes besides its numbers. */
function resultBytesMax(command: Command, level: number): number {
  switch (command.kind) {
    case 'put':
    case 'increment':
    case 'delete':
    case 'deletePrefix':
    case 'erase':
    case 'restore':
    case 'level':
    case 'history':
    case 'lease':
    case 'lock':
    case 'quota':
    case 'limit':
    case 'rights':
    case 'schema':
      return 0;
    case 'batch':
      return batchResultsBytesMax(command.writes, level);
    case 'transaction':
      return rememberedResultsBytesMax;
  }
}

/** What is left of the reserve for results, and of what the data leave of the quota. Negative after an overdraft. */
function capacityForResults({ idempotency, quota }: State, limits: QuotaLimits): number {
  return limits.idempotencyBytes + Math.max(0, limits.storeBytes - quota.dataBytes) - idempotency.memoryBytes;
}

function priorityOf(command: Command): Priority {
  switch (command.kind) {
    case 'put':
    case 'increment':
    case 'transaction':
    case 'level':
    case 'history':
    case 'quota':
      return 'ordinary';
    case 'delete':
    case 'deletePrefix':
    case 'erase':
    case 'schema':
    case 'limit':
      return 'overdraft';
    case 'batch':
      return hasPut(command) ? 'ordinary' : 'overdraft';
    case 'lease':
      return leasePriorities[command.step];
    case 'lock':
      return lockPriorities[command.step];
    case 'restore':
      return restorePriorities[command.step];
    case 'rights':
      return tokenPriorities[command.step];
  }
}

function isAlwaysExecuted(priority: Priority, level: number): boolean {
  return (
    priority === 'release' || priority === 'exempt' || (priority === 'exemptFromExpiryLevel' && level >= expiryLevel)
  );
}

/** A small key takes less memory than the result of its delete. So a command that frees a whole key gets the larger overdraft. */
function mayOverdraw(
  priority: Priority,
  { freedBytes, missingBytes }: { readonly freedBytes: number; readonly missingBytes: number },
  limits: QuotaLimits,
): boolean {
  if (freedBytes >= keyCost(0, 0, false)) {
    return missingBytes <= (limits.idempotencyBytes + limits.storeBytes) * overdraftPart;
  }
  return (freedBytes > 0 || priority === 'overdraft') && missingBytes <= limits.idempotencyBytes * overdraftPart;
}

/** Every batch with a put counts: its puts may fit as single requests, and 507 tells a client to try that. */
function addsData(command: Command, freedBytes: number): boolean {
  return freedBytes < 0 || (command.kind === 'batch' && hasPut(command));
}
