import type { PastChange } from '../../../../src/shared/protocol/answers.js';
import { hasCode } from '../../../client/src/index.js';
import type { HistoryOptions, RaftdbClient } from '../../../client/src/index.js';

/** Undefined if the history has none. */
export async function newestChange(
  client: RaftdbClient,
  key: string,
  options: Pick<HistoryOptions, 'before' | 'timeoutMs'> = {},
): Promise<PastChange | undefined> {
  try {
    const result = await client.history(key, { ...options, pageSize: 1, level: 'consistent' }).next();
    return result.done === true ? undefined : result.value;
  } catch (error) {
    if (hasCode(error, 'KEY_NOT_FOUND')) {
      return undefined;
    }
    throw error;
  }
}
