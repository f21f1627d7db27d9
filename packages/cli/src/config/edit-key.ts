import type { Item } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import type { ConfirmFlags } from '../confirm.js';
import { DryRun } from '../dry-run.js';
import { CommandFailure, exitCodes, failureOf } from '../exit-codes.js';
import { lifetimeOf } from '../import-export/expiring-keys.js';
import { counted } from '../output/output.js';
import { changeJson, changeLine, diff, isIdentical, noteHiddenValues, showsValues } from './diff.js';
import type { Change, DiffFlags, Versions } from './diff.js';
import { KeySchemas } from './key-schemas.js';

export type EditFlags = ConfirmFlags & DiffFlags;

interface Edit {
  readonly key: string;
  /** Returns the new value, or a promise of it. `previous` is undefined for a missing key. */
  readonly valueFrom: (previous: unknown) => unknown;
  readonly onConflict: 'retry' | 'fail';
  /** Whether there is nothing to write. Default: if the diff is empty. */
  readonly isSame?: (versions: Versions) => boolean;
  /** Runs once the key has been read, also in a dry run. It may take any time, and throws to prevent the write. */
  readonly review?: (versions: Versions, item: Item | undefined) => Promise<void>;
}

interface Outcome {
  readonly changed: boolean;
  readonly changes: readonly Change[];
  /** Of the key afterwards; 0 if it is missing. */
  readonly revision: number;
}

/** Changes a key by one conditional write that keeps its TTL or lease, and prints the difference. */
export async function editKey(context: Context<EditFlags>, edit: Edit): Promise<void> {
  const { client, output, options } = context;
  const { key } = edit;
  const dryRun = options.dryRun === true;
  const item = await client.getItem(key, { level: 'consistent' });
  const schemas = await KeySchemas.load(client);
  const concealed = !showsValues(options) || schemas.conceals(key);
  const outcome = await carryOut(context, edit, { item, concealed });
  const name = JSON.stringify(key);
  if (!schemas.conceals(key)) {
    noteHiddenValues(context, outcome.changes);
  }
  if (!schemas.hasOwn(key)) {
    output.note(
      `Warning: ${name} has no schema of its own, so writes to other keys will displace its history. For lasting versions, attach one with \`raftctl schema set\`, even {}, unless the key is a counter.`,
    );
  }
  if (item !== undefined && lifetimeOf(item) === 'expiring') {
    output.note(`Warning: ${name} keeps its TTL or lease, and expires with it. \`raftctl put\` makes a key permanent.`);
  }
  await output.result({ key, dryRun, concealed, ...outcome, changes: outcome.changes.map(changeJson) }, () =>
    [...outcome.changes.map(changeLine), summaryOf(name, outcome, dryRun)].join('\n'),
  );
}

async function carryOut(
  context: Context<EditFlags>,
  edit: Edit,
  { item, concealed }: { readonly item: Item | undefined; readonly concealed: boolean },
): Promise<Outcome> {
  const { client, options } = context;
  const { key, valueFrom, onConflict, isSame, review } = edit;
  await review?.({ previous: item?.value, value: await valueFrom(item?.value) }, item);
  let planned: Omit<Outcome, 'revision'> = { changed: false, changes: [] };
  const plan = async (previous: unknown): Promise<unknown> => {
    const versions = { previous, value: await valueFrom(previous) };
    const changes = diff(versions, { concealed });
    planned = { changed: !(isSame?.(versions) ?? changes.length === 0), changes };
    return versions.value;
  };
  if (options.dryRun === true) {
    // An unchanged value is checked too: the schema may be newer than it.
    await new DryRun(client).put(key, await plan(item?.value)).catch(withoutOperation);
    return { ...planned, revision: item?.modRevision ?? 0 };
  }
  let attempts = 0;
  const { revision } = await client.update(key, async (previous) => {
    attempts += 1;
    if (onConflict === 'fail' && (attempts > 1 || !isIdentical({ previous: item?.value, value: previous }))) {
      throw new CommandFailure(
        `Another client changed ${JSON.stringify(key)} meanwhile, so nothing was written. Review the difference with --dry-run.`,
        exitCodes.refused,
      );
    }
    if (previous === undefined && item !== undefined) {
      return undefined;
    }
    const value = await plan(previous);
    return planned.changed ? value : undefined;
  });
  // `review` cannot run inside the update, which has a time limit.
  const isDeletedMeanwhile = item !== undefined && revision === 0;
  return isDeletedMeanwhile ? carryOut(context, edit, { item: undefined, concealed }) : { ...planned, revision };
}

/** A node names the refused operation of the dry run's transaction, which the user never wrote. */
function withoutOperation(error: unknown): never {
  const { message, exitCode } = failureOf(error);
  throw message.startsWith('else[0]') ? new CommandFailure(message.replace(/^\S+: /, ''), exitCode) : error;
}

function summaryOf(name: string, { changed, changes, revision }: Outcome, dryRun: boolean): string {
  if (!changed) {
    return `${name} is unchanged at revision ${revision}`;
  }
  const count = changes.length === 0 ? 'only the formatting differs' : counted(changes.length, 'change');
  return dryRun ? `Would write ${name}: ${count}` : `Wrote ${name} at revision ${revision}: ${count}`;
}
