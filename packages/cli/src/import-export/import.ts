import { Readable } from 'node:stream';
import { RaftdbError } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { KeySchemas } from '../config/key-schemas.js';
import { DryRun, uncheckedWarning } from '../dry-run.js';
import { partialFailure } from '../exit-codes.js';
import { jsonArray, writeAll } from '../output/listing.js';
import { counted, write } from '../output/output.js';
import type { Output } from '../output/output.js';
import { showProgress } from '../output/progress.js';
import { BatchWriter } from './batch-writer.js';
import { detectSource } from './detect-source.js';
import type { Source } from './detect-source.js';
import { beyondDefaultLimit } from './entry.js';
import type { Entry, Skipped } from './entry.js';
import { openImportFile } from './import-file.js';
import { failIfLost, isLost } from './lost-keys.js';
import { readEntries, refuseKeysOnly } from './read-entries.js';
import type { ReadOptions } from './read-entries.js';

export interface ImportFlags extends Omit<ReadOptions, 'source'> {
  readonly dryRun?: boolean;
}

type Entries = AsyncIterable<Entry | Skipped>;

interface Summary {
  readonly source: Source;
  readonly keys: number;
  readonly skipped: AsyncIterable<Skipped>;
}

/**
 * `raftctl import` without a prefix. To keep memory use constant, it reads the file again for each step: to validate,
 * to write, and to list the skipped keys.
 */
export async function importKeys(context: Context<ImportFlags>, path: string): Promise<void> {
  const { options, output } = context;
  const isDryRun = options.dryRun === true;
  const file = await openImportFile(path);
  try {
    const source = await detectSource(file);
    const entries = (): Entries => {
      const all = readEntries(file, { ...options, source });
      return isDryRun ? withDefaultLimit(all, source) : all;
    };
    const counts = { storable: 0, skipped: 0, lost: 0 };
    for await (const entry of entries()) {
      counts['why' in entry ? 'skipped' : 'storable'] += 1;
      counts.lost += Number(isLost(entry));
    }
    await refuseKeysOnly(file, { ...options, source });
    if (isDryRun) {
      await checkSchemas(context, entries(), source);
    }
    const { written, refused } = isDryRun
      ? { written: counts.storable, refused: [] }
      : await writeEntries(context, entries(), { source, total: counts.storable });
    const skipped = skippedIn([counts.skipped > 0 ? entries() : [], refused], output);
    await report(context, { source, keys: written, skipped });
    failIfLost(counts.lost + refused.length, options);
  } finally {
    await file.close?.();
  }
}

async function* withDefaultLimit(entries: Entries, source: Source): Entries {
  for await (const entry of entries) {
    yield 'why' in entry ? entry : (beyondDefaultLimit(entry, source) ?? entry);
  }
}

/**
 * Sends only the keys that have a schema, because a dry run is appended to the log. An unreachable cluster causes only
 * a warning, so that an export can be validated without one.
 */
async function checkSchemas(
  { client, output, interruption }: Context<ImportFlags>,
  entries: Entries,
  source: Source,
): Promise<void> {
  try {
    const schemas = await KeySchemas.load(client);
    const signal = interruption();
    const writer = new BatchWriter(new DryRun(client), source, signal);
    for await (const entry of entries) {
      signal.throwIfAborted();
      if (!('why' in entry) && schemas.covers(entry.key)) {
        await writer.add(entry);
      }
    }
    await writer.flush();
  } catch (error) {
    if (!(error instanceof RaftdbError) || error.code === 'SCHEMA_VIOLATION') {
      throw error;
    }
    output.note(uncheckedWarning(error));
  }
}

async function writeEntries(
  { client, output, interruption }: Context<ImportFlags>,
  entries: Entries,
  { source, total }: { readonly source: Source; readonly total: number },
): Promise<BatchWriter> {
  const writer = new BatchWriter(client, source, interruption());
  const progress = await showProgress('import', 'keys', total);
  try {
    for await (const entry of entries) {
      if (!('why' in entry)) {
        await writer.add(entry);
        progress.add(1);
      }
    }
    await writer.flush();
  } catch (error) {
    progress.stop();
    output.note(`The import stopped after ${writer.written} of ${counted(total, 'key')}. It is safe to run it again.`);
    throw writer.written === 0 ? error : partialFailure('The import is incomplete', error);
  }
  progress.stop();
  return writer;
}

/** Yields the skipped entries, and names each on standard error. */
async function* skippedIn(lists: readonly (Entries | readonly Skipped[])[], output: Output): AsyncIterable<Skipped> {
  for (const list of lists) {
    for await (const entry of list) {
      if ('why' in entry) {
        output.note(`Skipped ${JSON.stringify(entry.key)}: ${entry.why}`);
        await output.notesDrained();
        yield entry;
      }
    }
  }
}

async function report({ options, output }: Context<ImportFlags>, { source, keys, skipped }: Summary): Promise<void> {
  if (output.isJson) {
    await write(`{"source":"${source}","keys":${keys},"leftOut":`);
    await writeAll(jsonArray(skipped));
    await write('}\n');
    return;
  }
  const skippedCount = await Readable.from(skipped).reduce((count: number) => count + 1, 0);
  const verb = options.dryRun === true ? 'Would import' : 'Imported';
  await write(`${verb} ${counted(keys, 'key')} from ${source}, ${skippedCount} skipped\n`);
}
