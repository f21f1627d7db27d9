import { exactJson, unquoted } from '../../../client/src/exact-json.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { counted } from '../output/output.js';
import { prefixToRecover } from './folder-options.js';
import type { RecoveryFlags } from './folder-options.js';
import { PastFolder } from './past-folder.js';
import { pastPage } from './past-pages.js';

export interface FolderRollbackFlags extends RecoveryFlags {
  readonly to: number;
}

const pageKeys = 5000;
const remedy = '`raftctl ls --deleted FOLDER` shows when keys were deleted. Roll back to the revision before that.';

/** `raftctl rollback --prefix`. It reads the whole folder first, because its own writes push old revisions out of the history. */
export async function rollBackFolder(context: Context<FolderRollbackFlags>, given: string): Promise<void> {
  const { client, options } = context;
  const prefix = prefixToRecover(given, options);
  // A node would wait for a future revision.
  const { revision } = await client.page(prefix, { pageSize: 1, keysOnly: true, level: 'consistent' });
  if (options.to > revision) {
    throw new CommandFailure(`The cluster is only at revision ${revision}. ${remedy}`, exitCodes.notFound);
  }
  const folder = await folderAt(client, prefix, options.to);
  const [example] = folder.erased;
  if (example !== undefined) {
    context.output.note(`Skipped ${counted(folder.erased.size, 'erased key')}, such as ${JSON.stringify(example)}.`);
  }
  folder.requireKeys({ place: `at revision ${options.to}`, remedy: `${remedy} For a single key, omit --prefix.` });
  await folder.writeBack(context);
}

async function folderAt(client: RaftdbClient, prefix: string, revision: number): Promise<PastFolder> {
  const folder = new PastFolder(prefix, 'history');
  let after: string | undefined;
  do {
    const { items, erased = [], next } = await pastPage(client, { prefix, revision, after, limit: pageKeys });
    for (const { key, value, encoding, expiring } of items) {
      if (expiring === true) {
        folder.skip(key);
      } else {
        const json = exactJson.stringify(value);
        folder.add(encoding === undefined ? { key, json } : { key, bytes: Buffer.from(unquoted(json), encoding) });
      }
    }
    erased.forEach((key) => folder.erased.add(key));
    after = next ?? undefined;
  } while (after !== undefined);
  return folder;
}
