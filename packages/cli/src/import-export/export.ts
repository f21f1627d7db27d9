import type { MarkedPage } from '../../../../src/shared/protocol/answers.js';
import { hasCode } from '../../../client/src/errors.js';
import { exactJson } from '../../../client/src/exact-json.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import { allPages } from '../../../client/src/paging.js';
import { systemRuntime } from '../../../client/src/runtime.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { writeAll } from '../output/listing.js';
import { counted } from '../output/output.js';
import { showProgress } from '../output/progress.js';
import { bytesSuffix } from './entry.js';

/** `raftctl export`. It skips keys with a lease or a TTL, because an import would make them permanent. */
export async function exportKeys({ client, output }: Context<unknown>, prefix = ''): Promise<void> {
  // On a terminal the keys themselves show the progress, and a counter would garble them.
  const progress = process.stdout.isTTY ? null : await showProgress('export', 'keys', null);
  let skipped = 0;
  async function* lines(): AsyncGenerator<string, void> {
    let before = '{';
    for await (const { items } of markedPages(client, prefix)) {
      progress?.add(items.length);
      for (const { key, value, encoding, expiring } of items) {
        if (expiring === true) {
          skipped += 1;
        } else {
          const name = encoding === 'base64' ? key + bytesSuffix : key;
          yield `${before}\n  ${JSON.stringify(name)}: ${exactJson.stringify(value)}`;
          before = ',';
        }
      }
    }
    yield before === '{' ? '{}\n' : '\n}\n';
  }
  await writeAll(lines()).finally(() => progress?.stop());
  if (skipped > 0) {
    output.note(`Skipped ${counted(skipped, 'key')} with a lease or TTL.`);
  }
}

/** The keys of one revision. Those that had a lease or a TTL then are marked, and bytes stay in base64. */
function markedPages(client: RaftdbClient, prefix: string): AsyncGenerator<MarkedPage, void> {
  return allPages(systemRuntime, ({ signal, ...position }) => {
    const query = queryOf({ prefix, ...position, level: 'consistent', markExpiring: true });
    return client.request<MarkedPage>('GET', `/key${query}`, { signal }).catch(explainLostRevision);
  });
}

/** The node advises another revision, which an export cannot choose. */
function explainLostRevision(error: unknown): never {
  if (hasCode(error, 'REVISION_GONE')) {
    throw new CommandFailure(
      'The export is incomplete, because a key was erased meanwhile, or the history no longer reaches back to its start. Run it again, or use `raftctl backup`.',
      exitCodes.refused,
    );
  }
  throw error;
}
