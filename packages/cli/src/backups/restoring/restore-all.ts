import type { StoredToken } from '../../../../../src/shared/protocol/stored-tokens.js';
import type { Context } from '../../command.js';
import { confirm } from '../../confirm.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { skippedLifetimes } from '../../import-export/entry.js';
import { counted } from '../../output/output.js';
import { createTokens, planTokens } from './restore-tokens.js';
import type { TokenPlan } from './restore-tokens.js';
import type { StoredBackup } from './stored-backup.js';
import { upload } from './upload.js';
import type { UploadFlags } from './upload.js';

export interface RestoreAllFlags extends UploadFlags {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly tokens?: boolean;
  readonly tokensOnly?: boolean;
}

interface Outcome {
  /** A dry run has no revision. */
  readonly restored: { readonly keys: number; readonly leftOut: number; readonly revision?: number } | null;
  readonly plan: TokenPlan | null;
}

/**
 * Replaces all keys, and then creates the tokens if that is asked for. In the other order, applications would find an empty store, and
 * get low fencing tokens.
 *
 * @param saved - Null if the backup was made without tokens.
 */
export async function restoreAll(
  context: Context<RestoreAllFlags>,
  backup: StoredBackup,
  saved: readonly StoredToken[] | null,
): Promise<void> {
  const { dryRun = false, tokensOnly = false } = context.options;
  const plan = await planIfWanted(context, backup, saved);
  if (!dryRun) {
    await askFirst(context, backup.file, plan);
  }
  const restored = await (dryRun || tokensOnly ? backup.verify() : upload(context, backup));
  if (!dryRun && plan !== null) {
    await createTokens(context, plan.missing);
  }
  await report(context, backup.file, { restored: tokensOnly ? null : restored, plan });
}

async function planIfWanted(
  context: Context<RestoreAllFlags>,
  backup: StoredBackup,
  saved: readonly StoredToken[] | null,
): Promise<TokenPlan | null> {
  const { options, output } = context;
  if ((options.tokens ?? options.tokensOnly) !== true) {
    if (saved !== null && saved.length > 0) {
      output.note(
        `The backup has ${counted(saved.length, 'token')}. Add --tokens to restore them too, or use --tokens-only afterwards.`,
      );
    }
    return null;
  }
  if (saved === null) {
    // Damage can be the reason too, and has another remedy.
    await backup.verify();
    throw new CommandFailure(
      `${backup.file} has no tokens: only \`raftctl backup --recipient\` includes them. Restore it without --tokens, and create new ones. Nothing was changed.`,
      exitCodes.refused,
    );
  }
  if (saved.length === 0) {
    output.note(`Warning: the cluster had no tokens when ${backup.file} was taken. An earlier backup may have some.`);
  }
  return planTokens(context, saved);
}

async function askFirst(
  { options, interruption }: Context<RestoreAllFlags>,
  file: string,
  plan: TokenPlan | null,
): Promise<void> {
  if (options.yes === true) {
    return;
  }
  const effects = [
    ...(options.tokensOnly === true ? [] : [`replaces all keys with those of ${file}`]),
    ...(plan === null ? [] : [`creates ${counted(plan.missing.length, 'token')}`]),
  ];
  await confirm(`This ${effects.join(', and ')}.`, interruption());
}

function report(
  { options, output }: Context<RestoreAllFlags>,
  file: string,
  { restored, plan }: Outcome,
): Promise<void> {
  const verb = options.dryRun === true ? 'Would restore' : 'Restored';
  const lines: string[] = [];
  if (restored !== null) {
    const { keys, revision, leftOut } = restored;
    const at = revision === undefined ? '' : ` at revision ${revision}`;
    lines.push(
      `${verb} ${counted(keys, 'key')} from ${file}${at}. Skipped ${leftOut} with ${skippedLifetimes('backup')}.`,
    );
  }
  if (plan !== null) {
    const { missing, skipped } = plan;
    lines.push(
      missing.length === 0
        ? 'No token needs to be restored.'
        : `${verb} ${counted(missing.length, 'token')}. Skipped ${skipped.length}.`,
    );
  }
  const tokens = plan && { tokens: plan.missing.map(({ id, name }) => ({ id, name })), skippedTokens: plan.skipped };
  return output.result({ ...restored, file, ...tokens }, () => lines.join('\n'));
}
