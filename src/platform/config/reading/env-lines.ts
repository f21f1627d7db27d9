import { getDefaultParser } from '@nestjs/config';
import { decodeFileText, encodingFault } from '../../../shared/io/file-text.js';
import { SettingsError } from '../values/messages.js';

/** One `NAME=value` of a file. */
export interface Assignment {
  readonly name: string;
  readonly text: string;
  /** `FILE:LINE`. */
  readonly place: string;
}

const quoted = /'(?:\\'|[^'])*'|"(?:\\"|[^"])*"|`(?:\\`|[^`])*`/.source;
const head = /[^\S\n]*(?:export[^\S\n]+)?([\w.-]+)(?:[^\S\n]*=|: )/.source;

/** An assignment, whose quoted value can span lines, or any other line. */
const statement = new RegExp(String.raw`${head}(?:[^\S\n]*(${quoted})[^\S\n]*(?:#.*)?|(.*))\n|[^\n]*\n`, 'g');

const ownName = /^(?:RAFTDB|OTEL)_/;
const ownAssignment = /(?:RAFTDB|OTEL)_\w+\s*=/;

/**
 * Reads a `.env` file with the parser of `@nestjs/config`, and refuses what that parser would skip or cut silently.
 *
 * @throws SettingsError that names the line but never shows it: it may hold a secret.
 */
export function parseEnvLines(bytes: Buffer, file: string): Assignment[] {
  const parse = getDefaultParser();
  const assignments: Assignment[] = [];
  let line = 1;
  for (const [whole, name, inQuotes, bare = ''] of `${decode(bytes, file)}\n`.matchAll(statement)) {
    const place = `${file}:${line}`;
    line += whole.split('\n').length - 1;
    if (name !== undefined) {
      const fault = inQuotes === undefined ? faultOfBare(name, bare) : faultOfQuoted(name, inQuotes);
      if (fault !== null) {
        throw new SettingsError(`${ownName.test(name) ? name : 'the value'} in ${place} has ${fault}`);
      }
      assignments.push({ name, text: String(parse(Buffer.from(whole))[name] ?? ''), place });
    } else if (!/^\s*(?:#|$)/.test(whole)) {
      throw new SettingsError(`${place} is neither NAME=value nor a # comment: write lines such as RAFTDB_ID=node01`);
    }
  }
  return assignments;
}

function decode(bytes: Buffer, file: string): string {
  const text = decodeFileText(bytes);
  if (text === null) {
    throw new SettingsError(`${file} ${encodingFault}`);
  }
  return text.replace(/\r\n?/g, '\n');
}

function faultOfBare(name: string, rest: string): string | null {
  const value = rest.replace(/\s#.*/, '');
  if (ownAssignment.test(value)) {
    return 'another variable on its line: write one per line';
  }
  if (!ownName.test(name)) {
    return null;
  }
  if (/^\s*['"`]/.test(value)) {
    return 'an unclosed quote, or text after the closing one: put the whole value in one pair of quotes';
  }
  // A shell and Docker keep it, dotenv cuts the value there.
  return value.includes('#') ? 'an ambiguous #: put the value in single quotes, or a space before the comment' : null;
}

function faultOfQuoted(name: string, value: string): string | null {
  const isOwn = ownName.test(name);
  if (value.includes('\n') && (isOwn || ownAssignment.test(value))) {
    return 'an unclosed quote: close it on the same line';
  }
  if (!isOwn) {
    return null;
  }
  // A shell and dotenv disagree on each of these.
  return /^".*\\[nr"\\$`]./.test(value)
    ? 'an ambiguous backslash: put the value in single quotes, without escapes'
    : null;
}
