import { ageEncodingOf, preambleBytes } from '../../../../../src/backup-format/backup-file.js';
import { CommandFailure } from '../../exit-codes.js';
import type { Location } from '../location.js';
import { peek } from '../look-ahead.js';
import { listBackups } from '../series.js';
import { secretIn } from './secret-file.js';

/**
 * A forgotten `--recipient` must not end the encryption of a location. Call it before the first byte is written, because drafts and
 * parts of an upload are stored too. A location that cannot be read passes, so that permission to write is enough for a backup.
 *
 * @throws if the file, or the newest backup of the series, is encrypted.
 */
export async function refusePlainAfterEncrypted(location: Location): Promise<void> {
  const name = await encryptedPredecessor(location).catch(() => null);
  if (name !== null) {
    throw new CommandFailure(
      `${location.store.locate(name)} is encrypted, and the new backup would not be. Add --recipient, or --force to stop encrypting.`,
    );
  }
}

async function encryptedPredecessor({ store, name }: Location): Promise<string | null> {
  const last = name === null ? (await listBackups(store)).at(-1) : { name, bytes: await store.sizeOf(name) };
  // Reading a named pipe would block.
  if (last === undefined || last.bytes === 0) {
    return null;
  }
  const { start, close } = await peek(store.read(last.name), preambleBytes);
  await close();
  const encoding = ageEncodingOf(start);
  // A PEM key begins like an armored backup. `refuseToReplaceData` refuses it with the right reason.
  const isKey = encoding === 'armored' && (await secretIn(store, last.name)) !== null;
  return encoding === null || isKey ? null : last.name;
}
