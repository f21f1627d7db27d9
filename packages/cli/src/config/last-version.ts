import { keyRollbackCommand } from '../../../../src/shared/protocol/rollback.js';
import type { Context } from '../command.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import type { Output } from '../output/output.js';
import { newestChange } from '../recovery/newest-change.js';
import { connectionFlags } from '../recovery/undo.js';
import { diff } from './diff.js';
import type { Change } from './diff.js';
import { pathText } from './paths.js';

const listedMembersMax = 20;

interface Creation {
  readonly key: string;
  readonly value: unknown;
  /** Whether the author may not expect this difference from the last version. */
  readonly isLoss: (change: Change) => boolean;
}

/**
 * Warns of what a new document lacks of a deleted one, which running applications still use. It prints no values, because the
 * schema that concealed them may have been deleted with the key.
 */
export async function warnOfLostMembers(
  context: Context<unknown>,
  { key, value, isLoss }: Creation,
  output: Pick<Output, 'note'>,
): Promise<void> {
  const { client } = context;
  const deletion = await newestChange(client, key);
  if (deletion?.type !== 'delete') {
    return;
  }
  const event = `${JSON.stringify(key)} ${deletion.reason === 'expired' ? 'expired' : 'was deleted'} at revision ${deletion.revision}`;
  const last = await newestChange(client, key, { before: deletion.revision });
  if (last === undefined) {
    output.note(
      `Warning: ${event}. Its former members are not kept, and the history no longer has them for a rollback.`,
    );
    return;
  }
  const lost = diff({ previous: last.value, value }, { concealed: true }).filter(
    (change) => change.path.length > 0 && isLoss(change),
  );
  if (lost.length === 0) {
    return;
  }
  output.note(
    [
      `Warning: ${event}. The new document lacks ${counted(lost.length, 'member')} of its last version:`,
      ...lost.slice(0, listedMembersMax).map(({ path }) => `- ${inLine(pathText(path))}`),
      ...(lost.length > listedMembersMax ? [`and ${lost.length - listedMembersMax} more`] : []),
      `To restore that version: ${keyRollbackCommand(key, last.revision, connectionFlags(context))}`,
    ].join('\n'),
  );
}
