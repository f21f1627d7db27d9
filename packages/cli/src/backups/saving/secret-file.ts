import { decodeText } from '../../input.js';
import type { BackupStore } from '../backup-store.js';
import { peek } from '../look-ahead.js';

/** The most that `--identity-file` accepts. */
const inspectedBytesMax = 2 ** 20;
const privateKeyLine = /^(?:AGE-SECRET-KEY-|AGE-PLUGIN-|-----BEGIN [A-Z ]*PRIVATE KEY)/i;
/** A root secret is any word of this length. Other tokens and JWTs are longer. */
const tokenForm = /^[!-~]{32,}$/;
/** Compact JSON, such as an export, is one word too. */
const jsonForm = /^(?:\{".*\}|\[.*\])$/;

/** The kind of secret that a file holds. Do not pass a plain backup, whose values may be private keys. */
export async function secretIn(store: BackupStore, name: string): Promise<'private key' | 'token' | null> {
  const { start, close } = await peek(store.read(name), inspectedBytesMax);
  await close();
  const text = textOf(start, name).trim();
  if (text.split(/[\r\n]/).some((line) => privateKeyLine.test(line.trim()))) {
    return 'private key';
  }
  return tokenForm.test(text) && !jsonForm.test(text) ? 'token' : null;
}

function textOf(bytes: Buffer, name: string): string {
  try {
    return decodeText(bytes, name);
  } catch {
    // A comment in a legacy encoding leaves the key intact.
    return bytes.toString('latin1');
  }
}
