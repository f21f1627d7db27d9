import { keyRollbackCommand, rollbackCommand, treeKeysMax } from '../../../../src/shared/protocol/rollback.js';
import type { Rollback } from '../../../../src/shared/protocol/rollback.js';
import type { Context } from '../command.js';
import { completed, defaultEndpoints } from '../connection.js';
import type { ConnectionOptions } from '../connection.js';
import { CommandFailure } from '../exit-codes.js';
import { newestChange } from './newest-change.js';
import { pastPage } from './past-pages.js';

interface Undo extends Omit<Rollback, 'flags'> {
  /** The keys that the prefix had at the revision. */
  readonly keyCount: number;
  /** Whether the change also created keys. */
  readonly prune?: boolean;
}

const checkTimeoutMs = 2000;

/** Says how to undo a change, or why a rollback cannot. It never fails, because the change has happened. */
export async function noteUndo(context: Context<unknown>, { prefix, revision, keyCount, prune }: Undo): Promise<void> {
  const { client, output } = context;
  try {
    const range = { prefix, revision, limit: 100, keysOnly: true };
    const { items, erased, next } = await pastPage(client, range, { timeoutMs: checkTimeoutMs });
    if (next === null && erased === undefined && items.every(({ expiring }) => expiring === true)) {
      output.note(`All keys under ${JSON.stringify(prefix)} had a lease or TTL, so a rollback cannot restore them.`);
      return;
    }
  } catch (error) {
    if (error instanceof CommandFailure) {
      output.note(`If this was a mistake: ${error.message}`);
      return;
    }
  }
  const command = undoCommand(context, { prefix, revision, flags: prune === true ? ['--prune'] : [] });
  const parts = keyCount > treeKeysMax ? `, run this for subfolders of up to ${treeKeysMax} keys` : '';
  output.note(`To undo (except keys with a lease or TTL)${parts}: ${command}`);
}

/** As {@link noteUndo}, for one key. @param revision - Of the value that was overwritten. */
export async function noteKeyUndo(context: Context<unknown>, key: string, revision: number): Promise<void> {
  const options = { before: revision + 1, timeoutMs: checkTimeoutMs };
  const canUndo = await newestChange(context.client, key, options).then(Boolean, () => true);
  context.output.note(
    canUndo
      ? `To undo: ${keyRollbackCommand(key, revision, connectionFlags(context))}`
      : 'If this was a mistake: the replaced value is no longer in the history, so only a backup can bring it back.',
  );
}

export function undoCommand(context: Context<unknown>, { flags = [], ...rollback }: Rollback): string {
  return rollbackCommand({ ...rollback, flags: [...flags, ...connectionFlags(context)] });
}

/**
 * The settings in effect, for a suggested command. The shell that it is pasted into may have the variables of another cluster, and
 * those override a profile and the default. Secrets are left out.
 */
export function connectionFlags({ options }: Pick<Context<unknown>, 'options'>): string[] {
  const {
    profile,
    endpoints = defaultEndpoints,
    token,
    tokenFile,
    cacert,
    cert,
    key,
  } = completed(options as ConnectionOptions);
  const given = {
    profile,
    endpoints: endpoints.replace(/[^/,]*@/g, ''),
    'token-file': token === undefined ? tokenFile : undefined,
    cacert,
    cert,
    key,
  };
  return Object.entries(given).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
}
