import { ReadableStream } from 'node:stream/web';
import { Encrypter, Stanza } from 'age-encryption';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { keyLines } from './key-lines.js';
import { labelArguments } from './label.js';
import type { Label } from './label.js';

/** An error of `backup` ends the result before its last chunk, so that it does not decrypt either. */
export type Encrypt = (backup: AsyncIterable<Uint8Array>, label: Label | null) => AsyncIterable<Uint8Array>;

/** @throws CommandFailure unless all are public keys. Without any, the library would write a file that nobody can open. */
export function encryptTo(given: readonly [string, ...string[]]): Encrypt {
  const recipients = given.flatMap(recipientsIn);
  return async function* (backup, label) {
    const encrypter = new Encrypter();
    if (label !== null) {
      encrypter.addRecipient({ wrapFileKey: () => [new Stanza(labelArguments(label), new Uint8Array(0))] });
    }
    for (const recipient of recipients) {
      encrypter.addRecipient(recipient);
    }
    yield* await encrypter.encrypt(ReadableStream.from(backup));
  };
}

/** @param text - A key, or the contents of a recipients file. No message quotes it, because it may be a private key. */
function recipientsIn(text: string, index: number, all: readonly string[]): string[] {
  const flag = all.length === 1 ? '--recipient' : `--recipient number ${index + 1}`;
  // Of a UTF-16 file, `$(cat FILE)` drops the zero bytes and leaves a byte order mark that is not valid UTF-8.
  const lines = keyLines(text.replace(/^\ufffd+/, '').toLowerCase());
  if (lines.length === 0) {
    throw invalid(`${flag} is empty or only a comment`);
  }
  return lines.map(({ key, number }) => {
    try {
      new Encrypter().addRecipient(key);
      return key;
    } catch {
      const place = lines.length === 1 ? flag : `Line ${number} of ${flag}`;
      throw invalid(
        `${place} ${key.includes('age-secret-key-') ? 'is a private key' : 'is not a valid age public key'}`,
      );
    }
  });
}

function invalid(problem: string): CommandFailure {
  return new CommandFailure(
    `${problem}. Pass the key that begins with age1, which \`age-keygen -y IDENTITY_FILE\` prints. For several keys, repeat the flag or put each on its own line.`,
    exitCodes.wrongUse,
  );
}
