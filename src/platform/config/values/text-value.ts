import { faultOfIssuers } from './jwt-issuers.js';
import { parsePath } from './path-value.js';
import { standardPostgresUrl } from './postgres-url.js';
import type { TextForm } from './setting-row.js';
import { pasteErrorIn } from './paste-errors.js';

/** Longest name that Postgres keeps, in bytes. */
export const postgresNameBytesMax = 63;

/** What each form accepts, to follow "takes". */
export const acceptedTexts: Readonly<Record<TextForm, string>> = {
  postgresUrl: 'postgres://user@host:port/database, and parameters after a "?"',
  secret: 'a non-empty string',
  secretFile: 'the path of a file that can be read and is not empty',
  keyFile: 'the path of a file with one key on each line',
  file: 'the path of a file',
  folder: 'the path of a folder',
  schema: 'a name of 1 to 63 bytes that does not start with "pg_"',
  issuers: 'a JSON object of issuers by name',
};

/** The value of a text. Undefined if its form does not accept it. A secret's file is not read yet, so its value is the path. */
export function parseText(form: TextForm, text: string): string | undefined {
  const trimmedUnless = (fault: string | null): string | undefined => (fault === null ? text.trim() : undefined);
  switch (form) {
    case 'postgresUrl':
      return standardPostgresUrl(text);
    case 'secret':
      return text === '' || endsWithLineEnd(text) ? undefined : text;
    case 'secretFile':
    case 'keyFile':
    case 'file':
    case 'folder':
      return parsePath(text);
    case 'issuers':
      return trimmedUnless(faultOfIssuers(text));
    case 'schema':
      return isSchemaName(text) ? text : undefined;
  }
}

/** No password that is typed or sent ends with one, but a variable that is filled from a file can. */
export function endsWithLineEnd(text: string): boolean {
  return /[\r\n]$/.test(text);
}

/** Postgres truncates longer names, and reserves `pg_` for itself. */
function isSchemaName(text: string): boolean {
  return (
    text !== '' &&
    !text.startsWith('pg_') &&
    !text.includes('\0') &&
    pasteErrorIn(text) === null &&
    Buffer.byteLength(text) <= postgresNameBytesMax
  );
}
