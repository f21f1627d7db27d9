import { readFileSync } from 'node:fs';
import { decodeFileText, encodingFault } from '../../../shared/io/file-text.js';
import { parsePath } from './path-value.js';

/** The lines that count, in lower case, or why the file is refused. A fault never quotes the file. */
type KeyFile = { readonly keys: readonly string[] } | { readonly fault: string };

const newKey = 'as "openssl rand -hex 32" prints';

/** Reads the file of `--encryption-key-file`. */
export function readKeyFile(text: string): KeyFile {
  const path = parsePath(text);
  try {
    return path === undefined ? { fault: '' } : keysIn(readFileSync(path));
  } catch (error) {
    // The message of the system repeats the path, which may be a key by mistake.
    return { fault: `it cannot be read (${String((error as NodeJS.ErrnoException).code)})` };
  }
}

function keysIn(bytes: Uint8Array): KeyFile {
  const text = decodeFileText(bytes);
  if (text === null) {
    return { fault: `it ${encodingFault}, with 64 hexadecimal digits for each key, ${newKey}` };
  }
  const lines = text.split(/\r\n?|\n/).map((line) => line.replace(/#.*/s, '').trim().toLowerCase());
  const wrong = lines.findIndex((line) => !/^(?:[\da-f]{64}|none|)$/.test(line));
  if (wrong !== -1) {
    return { fault: `line ${wrong + 1} is no key: write 64 hexadecimal digits there and nothing else, ${newKey}` };
  }
  const keys = lines.filter((line) => line !== '');
  return keys.length > 0 ? { keys } : { fault: `it has no key: write 64 hexadecimal digits on line 1, ${newKey}` };
}
