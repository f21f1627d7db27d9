import type { Command } from 'commander';
import { asFolder } from '../../../../src/shared/rules/folders.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { WriteFlags } from '../trees/write-tree.js';

export interface RecoveryFlags extends WriteFlags {
  readonly literal?: boolean;
}

/** Adds the flags that `rollback` and `restore` share. The command declares `--prefix` and `--dry-run` itself. */
export function addFolderOptions(command: Command): Command {
  return command
    .option('--diff', 'show the old and new values; restore needs --prefix for that')
    .option('--prune', 'with --prefix: delete the keys that were created since, except those with a lease or TTL')
    .option('--literal', 'with --prefix: add no slash, so that shop includes shop-admin/');
}

/** Call it when `--prefix` is missing, so that none of these flags is ignored. */
export function refuseFolderFlags({ diff, prune, literal }: RecoveryFlags): void {
  const flags = { '--diff': diff, '--prune': prune, '--literal': literal };
  const [given] = Object.entries(flags).find(([, value]) => value === true) ?? [];
  if (given !== undefined) {
    throw new CommandFailure(`${given} needs --prefix. Nothing was changed.`, exitCodes.wrongUse);
  }
}

/** An empty prefix is refused, because an unset shell variable would otherwise rewind every key. */
export function prefixToRecover(given: string, { literal }: RecoveryFlags): string {
  if (given === '') {
    throw new CommandFailure('--prefix needs a folder, such as app/.', exitCodes.wrongUse);
  }
  return literal === true ? given : asFolder(given);
}
