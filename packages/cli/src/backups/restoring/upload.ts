import type { Restored } from '../../../../../src/shared/protocol/answers.js';
import type { RestoreOptions } from '../../../../client/src/index.js';
import type { Context } from '../../command.js';
import type { StoredBackup } from './stored-backup.js';

export type UploadFlags = Pick<RestoreOptions, 'idempotencyKey' | 'bumpRevision' | 'allowOpen'>;

/**
 * Sends a backup to a node, which verifies it before it replaces any key. A read error ends the request with its own message. The client
 * would blame the node and report an unknown outcome.
 */
export function upload(
  { client, output, options, interruption }: Context<UploadFlags>,
  backup: StoredBackup,
): Promise<Restored> {
  const reading = new AbortController();
  let wasSent = false;
  const fail = (error: unknown): never => {
    reading.abort(error);
    throw error;
  };
  async function* open(): AsyncGenerator<Uint8Array, void> {
    const chunks = backup.read(() => wasSent);
    // No catch block: a failed request throws its own error in at `yield`.
    try {
      // Reading one chunk ahead tells which is the last. No node can complete the restore without it.
      for (let current = await chunks.next().catch(fail); current.done !== true;) {
        const next = await chunks.next().catch(fail);
        wasSent ||= next.done === true;
        yield current.value;
        current = next;
      }
    } finally {
      await chunks.return();
    }
  }
  const { idempotencyKey, bumpRevision, allowOpen } = options;
  const signal = AbortSignal.any([interruption(), reading.signal]);
  return client.restore(open, { signal, idempotencyKey, bumpRevision, allowOpen }).catch((error: unknown) => {
    // After Ctrl-C, no error is printed.
    if (signal.aborted && !reading.signal.aborted) {
      output.note(wasSent ? 'The restore may have happened.' : 'Nothing was changed.');
    }
    throw error;
  });
}
