import type { Decrypter } from 'age-encryption';
import { ageEncodingOf } from '../../../../../src/backup-format/backup-file.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { decodeSettings, readInput } from '../../input.js';
import { withoutPath } from '../../redaction.js';
import { keyLines } from './key-lines.js';

const remedy = 'Pass the file that age-keygen wrote.';

/**
 * Reads the private keys of an identity file, one per line. No message quotes the file, its path or an error of the library, because
 * each may contain a key.
 */
export async function addIdentities(decrypter: Decrypter, path: string): Promise<void> {
  const bytes = await readInput(path, { mebibytesMax: 1, remedy }).catch((error: unknown) => {
    const reason = error instanceof CommandFailure ? 'it is not a small file' : withoutPath(error);
    throw wrongUse(`The backup is encrypted, and --identity-file cannot be read (${reason}). ${remedy}`);
  });
  if (ageEncodingOf(bytes) !== null) {
    throw wrongUse(
      '--identity-file is encrypted or an SSH key, which raftctl cannot use. Decrypt the backup with `age --decrypt`, and restore the result.',
    );
  }
  const lines = keyLines(decodeSettings(bytes, '--identity-file').toUpperCase());
  if (lines.length === 0) {
    throw wrongUse(`--identity-file contains no key. ${remedy}`);
  }
  for (const { key, number } of lines) {
    try {
      decrypter.addIdentity(key);
    } catch {
      const problem = key.startsWith('AGE1') ? 'is a public key' : 'is not a valid age private key';
      throw wrongUse(`Line ${number} of --identity-file ${problem}. ${remedy}`);
    }
  }
}

function wrongUse(message: string): CommandFailure {
  return new CommandFailure(`${message}\nNothing was changed.`, exitCodes.wrongUse);
}
