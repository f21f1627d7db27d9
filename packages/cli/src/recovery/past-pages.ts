import type { MarkedPage } from '../../../../src/shared/protocol/answers.js';
import { hasCode } from '../../../client/src/index.js';
import type { CallOptions, ListOptions, RaftdbClient } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';

interface PastRange extends Pick<ListOptions, 'after' | 'keysOnly'> {
  readonly prefix: string;
  readonly revision: number;
  readonly limit: number;
}

/**
 * A page of the keys at a revision, in which those with a lease or a TTL are marked.
 *
 * @throws CommandFailure if the history no longer has the revision, or a key of the range was erased since.
 */
export async function pastPage(client: RaftdbClient, range: PastRange, options?: CallOptions): Promise<MarkedPage> {
  try {
    return await client.request<MarkedPage>('GET', `/key${queryOf({ ...range, markExpiring: true })}`, options);
  } catch (error) {
    if (hasCode(error, 'REVISION_GONE')) {
      const { oldest, erasedKey } = error.details;
      throw new CommandFailure(
        erasedKey === undefined
          ? `Revision ${range.revision} is no longer in the history, which begins at revision ${String(oldest)}. Restore the folder from a backup with \`raftctl restore LOCATION --prefix FOLDER\`.`
          : `${JSON.stringify(erasedKey)} was erased, so its folder is unknown before revision ${String(oldest)}. The other keys keep their history: roll them back one by one, or by subfolder.`,
        exitCodes.refused,
      );
    }
    throw error;
  }
}
