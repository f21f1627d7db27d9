import type { PastChange } from '../../../../src/shared/protocol/answers.js';
import { mayHaveBeenExpiring } from '../../../../src/shared/protocol/rollback-lifetime.js';
import type { Item } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { Doubts } from '../confirm.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { lifetimeOf } from '../import-export/expiring-keys.js';
import { inLine } from '../output/escape.js';
import { jsonArray, writeAll } from '../output/listing.js';
import { write } from '../output/output.js';
import { newestChange } from '../recovery/newest-change.js';
import { changeJson, changeLine, diff, isIdentical } from './diff.js';
import type { Change, Versions } from './diff.js';
import { editKey } from './edit-key.js';
import type { EditFlags } from './edit-key.js';
import { KeySchemas } from './key-schemas.js';

export interface RollbackFlags extends EditFlags {
  readonly to: number;
}

interface Step extends Omit<PastChange, 'value'> {
  /** Null if the history no longer has the value before it. */
  readonly changes: readonly Change[] | null;
}

/** `raftctl rollback`. */
export async function rollBack(context: Context<RollbackFlags>, key: string): Promise<void> {
  const past = await pastVersion(context, key);
  const review = async (versions: Versions, item: Item | undefined): Promise<void> => {
    const doubts = new Doubts(context);
    const keepsLifetime = item !== undefined && lifetimeOf(item) === 'expiring';
    if (!keepsLifetime && !isIdentical(versions) && (await mayHaveBeenExpiring(context.client, key, past.revision))) {
      doubts.note(
        `Warning: ${JSON.stringify(key)} may have had a TTL or lease at revision ${past.revision}, and this value would never expire. For a new TTL, use \`raftctl put --ttl\`.`,
      );
    }
    await doubts.settle();
  };
  await editKey(context, { key, valueFrom: () => past.value, onConflict: 'fail', isSame: isIdentical, review });
}

/** `raftctl history --diff`. */
export async function printChanges({ client, output }: Context<unknown>, key: string): Promise<void> {
  const concealed = (await KeySchemas.load(client)).conceals(key);
  async function* steps<Form>(render: (step: Step) => Form): AsyncGenerator<Form, void> {
    let newer: PastChange | undefined;
    for await (const older of client.history(key)) {
      if (newer !== undefined) {
        yield render(stepOf(newer, { older, concealed }));
      }
      newer = older;
    }
    if (newer !== undefined) {
      yield render(stepOf(newer, { concealed }));
    }
  }
  if (output.isJson) {
    await writeAll(jsonArray(steps((step) => ({ ...step, changes: step.changes?.map(changeJson) ?? null }))));
    await write('\n');
  } else {
    await writeAll(steps(stepText));
  }
}

/** Uses the history, because a read at a past revision does not see lasting versions. */
async function pastVersion({ client, options: { to } }: Context<RollbackFlags>, key: string): Promise<PastChange> {
  const name = JSON.stringify(key);
  const remedy = '`raftctl history KEY --diff` lists its revisions.';
  const latest = await newestChange(client, key);
  if (latest !== undefined && to > latest.revision) {
    throw new CommandFailure(`${name} was last changed at revision ${latest.revision}. ${remedy}`, exitCodes.notFound);
  }
  const past = await newestChange(client, key, { before: to + 1 });
  if (past === undefined) {
    throw new CommandFailure(`The history of ${name} has no value for revision ${to}. ${remedy}`, exitCodes.notFound);
  }
  if (past.type === 'delete') {
    throw new CommandFailure(
      `${name} did not exist at revision ${to}, and a rollback never deletes. ${remedy}`,
      exitCodes.refused,
    );
  }
  return past;
}

function stepOf(
  { value, ...change }: PastChange,
  { older, concealed }: { readonly older?: PastChange; readonly concealed: boolean },
): Step {
  const isKnown = older !== undefined || change.version === 1;
  return { ...change, changes: isKnown ? diff({ previous: older?.value, value }, { concealed }) : null };
}

function stepText({ revision, type, reason, version, time, token, changes }: Step): string {
  const verb = type === 'delete' ? (reason ?? 'deleted') : version === 1 ? 'created' : 'changed';
  const head = `revision ${revision}: ${verb}${token === null ? '' : ` by ${token}`}${time === null ? '' : ` at ${time}`}`;
  const lines = changes?.map(changeLine) ?? ['(the previous value is no longer in the history)'];
  return `${[inLine(head), ...(lines.length === 0 ? ['(same value)'] : lines)].join('\n  ')}\n`;
}
