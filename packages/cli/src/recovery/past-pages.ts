import type { MarkedPage } from '../../../../src/shared/protocol/answers.js';
import { hasCode } from '../../../client/src/index.js';
import type { CallOptions, ListOptions, RaftdbClient } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';

interface PastRange extends Pick<ListOptions, 'after' | 'keysOnly'> {
  readonly prefix: string;
  readonly revision: number;
  readonly limit: number;
  readonly markErased?: boolean;
}

/**
 * A page of the keys at a revision, in which those with a lease or a TTL are marked, and erased ones are named.
 *
 * @throws CommandFailure if the history no longer has the revision.
 */
export async function pastPage(client: RaftdbClient, range: PastRange, options?: CallOptions): Promise<MarkedPage> {
  try {
    return await client.request<MarkedPage>('GET', `/key${queryOf({ ...range, markExpiring: true })}`, options);
  } catch (error) {
    if (!hasCode(error, 'REVISION_GONE')) {
      throw error;
    }
    // Below feature level 10, a node may not know that parameter.
    if (error.details.erasedKey !== undefined && range.markErased !== true) {
      return pastPage(client, { ...range, markErased: true }, options);
    }
    throw new CommandFailure(
      `Revision ${range.revision} is no longer in the history, which begins at revision ${String(error.details.oldest)}. Restore the folder from a backup with \`raftctl restore LOCATION --prefix FOLDER\`.`,
      exitCodes.refused,
    );
  }
}
