import { hasCode } from '../../../../client/src/index.js';
import type { Backup, ReadOptions } from '../../../../client/src/index.js';
import type { Context } from '../../command.js';
import type { Encrypt } from '../age/encrypt.js';
import { lookAhead } from '../look-ahead.js';
import type { Summarizer } from '../summary.js';

export interface NewBackupFlags extends Pick<ReadOptions, 'level'> {
  readonly recipient?: readonly [string, ...string[]];
  readonly allowPlain?: boolean;
}

/** Only a backup that will be encrypted has tokens. */
export async function requestBackup({
  client,
  output,
  options,
  interruption,
}: Context<NewBackupFlags>): Promise<Backup> {
  const tokens = options.recipient !== undefined;
  const call = { level: options.level, signal: interruption(), allowPlain: tokens || options.allowPlain };
  try {
    return await client.backup({ ...call, tokens });
  } catch (error) {
    // A backup of the keys is better than none.
    if (!tokens || !hasCode(error, 'UNAUTHENTICATED', 'FORBIDDEN')) {
      throw error;
    }
    const backup = await client.backup(call);
    output.note('Warning: this backup does not include the tokens, because that needs an admin token.');
    return backup;
  }
}

/** The bytes to store for a verified backup. `summarizer` is complete when they end. */
export async function* storedForm(
  backup: AsyncIterable<Uint8Array>,
  summarizer: Summarizer,
  encrypt: Encrypt | null,
): AsyncGenerator<Uint8Array, void> {
  if (encrypt === null) {
    for await (const chunk of backup) {
      summarizer.add(chunk);
      yield chunk;
    }
    return;
  }
  // The label comes first in the file, and any number of expiring keys can precede the first permanent one.
  const { bytes } = await lookAhead(backup, (chunk) => {
    summarizer.add(chunk);
    return summarizer.isDone;
  });
  const summary = summarizer.finish();
  yield* encrypt(bytes, summary.kind === 'readable' ? summary : null);
}
