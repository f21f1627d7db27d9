import { formatAddress, isWildcardHost, parseAddress } from '../../../shared/lib/address.js';
import type { Setting, SettingName } from '../table/settings.js';
import { acceptedForm } from '../values/accepted-form.js';
import { faultOfIssuers } from '../values/jwt-issuers.js';
import { quoteUnlessPlain } from '../values/messages.js';
import { faultOfOrigins } from '../values/origins.js';
import { unresolvedIn } from '../values/path-value.js';
import { faultOfPostgresUrl } from '../values/postgres-url.js';
import type { TextForm } from '../values/setting-row.js';
import { pasteErrorIn, pasteErrorInPath, unreplaced } from '../values/paste-errors.js';
import { endsWithLineEnd } from '../values/text-value.js';

/** The flag for the listen address that corresponds to each advertised address. */
const bindFlags: Partial<Record<SettingName, string>> = { haddr: '--http-bind', raddr: '--raft-bind' };

/** Advice for a value that a setting rejects, to be appended to the error message. Empty if there is none. */
export function remedyFor(setting: Setting, text: string): string {
  if (text === '') {
    return ': leave it out, or check whether the variable that it is made from is set';
  }
  if (text.trim() === '') {
    return ': a backslash that joins two lines must be the last character of its line';
  }
  switch (setting.kind) {
    case 'text':
      return textRemedy(setting.form, text);
    case 'directory':
      return pathRemedy(text);
    default:
      return wildcardRemedy(setting, text) ?? plainRemedy(setting, text);
  }
}

function textRemedy(form: TextForm, text: string): string {
  switch (form) {
    case 'postgresUrl':
      return `; ${faultOfPostgresUrl(text) ?? ''}`;
    case 'secret':
      return endsWithLineEnd(text) ? '; it has a trailing newline: remove it' : '';
    case 'secretFile':
    case 'keyFile':
    case 'file':
    case 'folder':
      return pathRemedy(text);
    case 'issuers':
      return issuersRemedy(text);
    case 'schema':
      return schemaRemedy(text);
  }
}

function plainRemedy(setting: Setting, text: string): string {
  // PowerShell writes true as $true.
  if (/\$[\w({]/.test(text) && setting.kind !== 'flag') {
    return `; it has ${unreplaced}`;
  }
  const cause =
    pasteErrorIn(text)?.cause ?? (setting.kind === 'list' && setting.form === 'origins' ? faultOfOrigins(text) : null);
  return `${cause === null ? '' : `; it has ${cause}`}${toWrite(acceptedForm(setting, text))}`;
}

function issuersRemedy(text: string): string {
  const pasteError = pasteErrorIn(text);
  return pasteError !== null && faultOfIssuers(pasteError.clean) === null
    ? `; it has ${pasteError.cause}`
    : `; ${faultOfIssuers(text) ?? ''}`;
}

function pathRemedy(text: string): string {
  const pasteError = pasteErrorInPath(text);
  if (pasteError !== null) {
    return `; it has ${pasteError.cause}${toWrite(pasteError.clean)}`;
  }
  const unresolved = unresolvedIn(text);
  return unresolved === null ? '' : `; it has ${unresolved}: write the whole path`;
}

function toWrite(text: string | null): string {
  return text === null || text === '' ? '' : `: write ${quoteUnlessPlain(text)}`;
}

/**
 * Earlier releases used the schema name verbatim. The advice includes renaming that schema, so that the node does not
 * abandon its data for an empty one.
 */
function schemaRemedy(text: string): string {
  const pasteError = pasteErrorIn(text);
  if (pasteError === null || pasteError.clean === '') {
    return '';
  }
  const rename = `ALTER SCHEMA ${sqlName(text)} RENAME TO ${sqlName(pasteError.clean)}`;
  return `; it has ${pasteError.cause}${toWrite(pasteError.clean)}, and if the node has data under the other name, first run ${rename}`;
}

function sqlName(name: string): string {
  const quoted = `"${name.replaceAll('"', '""')}"`;
  const escaped = quoted.replaceAll('\\', '\\\\').replace(/[^\x20-\x7e]/g, (letter) => {
    return `\\${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
  return escaped === quoted ? quoted : `U&${escaped}`;
}

/**
 * Advice for a wildcard address, which cannot be dialed. Null if the value is not one, or the setting has no advice.
 */
function wildcardRemedy(setting: Setting, text: string): string | null {
  const port = /^\*?(:\d+)$/.exec(text)?.[1];
  const address = parseAddress(port === undefined ? text : `0.0.0.0${port}`);
  if (address === null || !isWildcardHost(address.host)) {
    return null;
  }
  if (setting.kind === 'list' && setting.form === 'addresses') {
    return ': write the address under which this machine finds a member';
  }
  const bindFlag = bindFlags[setting.name];
  return bindFlag === undefined
    ? null
    : `: write the name of this machine, and ${bindFlag} ${formatAddress(address)} to listen on all its addresses`;
}
