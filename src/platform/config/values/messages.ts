/** The command line or the environment is wrong. The message is one line that says what would be right. */
export class SettingsError extends Error {
  readonly code = 'INVALID_SETTINGS';
  readonly retryable = false;

  constructor(message: string) {
    super(message);
    this.name = 'SettingsError';
  }
}

/** A line for the log about settings that a node can run with. */
export interface SettingsNote {
  readonly level: 'info' | 'warn';
  readonly text: string;
}

const shownMax = 80;

/** The part of a URL before its host, which may contain a password. */
const credentials = /:\/\/.*@/s;

/** May be an encryption key or a root secret, or most of one. */
const keyDigits = /[\da-f]{32,}/gi;

/** A given text as messages show it: in quotes, on one line, not too long, and without keys or the credentials of a URL. */
export function quote(given: string): string {
  const text = masked(given);
  const shown = text.length > shownMax ? `${text.slice(0, shownMax)}...` : text;
  return JSON.stringify(shown).replace(invisible, (letter) => escaped(letter, 'u'));
}

export function quoteUnlessPlain(text: string): string {
  return /^[\x21-\x7e]+$/.test(text) && text.length <= shownMax && masked(text) === text ? text : quote(text);
}

function masked(text: string): string {
  return text.replace(credentials, '://***@').replace(keyDigits, '***');
}

/** The text as one word of a shell, to be pasted. Invisible characters are written as escapes. */
export function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) {
    return text;
  }
  if (!/\p{Cc}/u.test(text) && text.search(invisible) === -1) {
    return `'${text.replaceAll("'", `'\\''`)}'`;
  }
  const spelled = text
    .replace(/[\\']/g, '\\$&')
    .replaceAll('\r', '\\r')
    .replaceAll('\n', '\\n')
    .replaceAll('\t', '\\t')
    .replace(/\p{Cc}/gu, (letter) => escaped(letter, 'x'))
    .replace(invisible, (letter) => escaped(letter, 'u'));
  return `$'${spelled}'`;
}

/** Characters that look like a space or like nothing, except for the plain space and control characters. */
const invisible = /[\u00a0\u00ad\u2000-\u200f\u2028-\u202f\u205f-\u2064\u3000\ufeff]/g;

function escaped(letter: string, form: 'u' | 'x'): string {
  return `\\${form}${letter
    .charCodeAt(0)
    .toString(16)
    .padStart(form === 'u' ? 4 : 2, '0')}`;
}
