import { readFileSync } from 'node:fs';
import { decodeFileText, encodingFault } from '../../../shared/io/file-text.js';
import type { TextForm } from './setting-row.js';

/** The secret in a file, or why there is none. A fault never quotes the file. */
type SecretFile = { readonly secret: string } | { readonly fault: string };

const newKey = 'as "openssl rand -hex 32" prints';

/** Call it once for each setting: the file can be a named pipe, whose second reader would wait for ever. */
export function readSecretFile(path: string, form: TextForm): SecretFile {
  try {
    return (form === 'keyFile' ? keysIn : secretIn)(readFileSync(path));
  } catch (error) {
    // The message of the system repeats the path, which may be a secret by mistake.
    return { fault: `it cannot be read (${String((error as NodeJS.ErrnoException).code)})` };
  }
}

/** Parses a file that contains a secret and at most one line end after it. */
export function secretIn(bytes: Uint8Array): SecretFile {
  const read = decodeFileText(bytes);
  if (read === null) {
    return { fault: `it ${encodingFault}` };
  }
  const secret = read.replace(/\r?\n$/, '');
  if (secret === '') {
    return { fault: 'it is empty' };
  }
  return /[\r\n]$/.test(secret) ? { fault: 'it has more than one newline after the secret' } : { secret };
}

/** Parses the file of `--encryption-key-file`. Its secret is the lines that count, in lower case. */
function keysIn(bytes: Uint8Array): SecretFile {
  const text = decodeFileText(bytes);
  if (text === null) {
    return { fault: `it ${encodingFault}, with 64 hexadecimal digits for each key, ${newKey}` };
  }
  const lines = text.split(/\r\n?|\n/).map((line) => line.replace(/#.*/s, '').trim().toLowerCase());
  const wrong = lines.findIndex((line) => !/^(?:[\da-f]{64}|none|)$/.test(line));
  if (wrong !== -1) {
    return { fault: `line ${wrong + 1} is no key: write 64 hexadecimal digits there and nothing else, ${newKey}` };
  }
  const secret = lines.filter((line) => line !== '').join('\n');
  return secret === '' ? { fault: `it has no key: write 64 hexadecimal digits on line 1, ${newKey}` } : { secret };
}
