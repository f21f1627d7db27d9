import { statSync } from 'node:fs';
import type { SettingName, Settings } from '../table/settings.js';
import { holdsData } from '../values/data-directory.js';
import { SettingsError, quote } from '../values/messages.js';
import type { SettingsNote } from '../values/messages.js';
import { parsePath } from '../values/path-value.js';
import { notesOfPostgresUrl } from '../values/postgres-url.js';
import { hasVariable, pasteErrorIn, unreplaced } from '../values/paste-errors.js';
import { postgresNameBytesMax } from '../values/text-value.js';
import type { AllGiven } from './read-arguments.js';

/** Words that the driver knows for PGSSLMODE. It reads any other word as no TLS. */
const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify'];

/**
 * Checks that the settings say where the data are kept.
 *
 * @param sslMode - PGSSLMODE, which the driver reads if the URL says nothing about TLS. Empty if it is not set.
 * @throws SettingsError
 */
export function checkStorageSettings(
  settings: Settings,
  { given, sslMode }: { readonly given: AllGiven; readonly sslMode: string },
): void {
  const { storage, dataDir, postgresUrl } = settings;
  if (storage === 'postgres') {
    if (postgresUrl === null) {
      throw new SettingsError('--storage postgres needs --postgres-url or RAFTDB_POSTGRES_URL');
    }
    checkPostgres(settings, { url: new URL(postgresUrl), given, sslMode });
    return;
  }
  if (dataDir === null) {
    throw new SettingsError('the data directory is missing: name it as the last argument or in RAFTDB_DATA_DIR');
  }
  if (postgresUrl !== null) {
    throw new SettingsError('--postgres-url is given but not used: add --storage postgres, or leave it out');
  }
}

function checkPostgres(
  { postgresPassword, postgresPasswordFile, postgresSchema }: Settings,
  { url, given, sslMode }: { readonly url: URL; readonly given: AllGiven; readonly sslMode: string },
): void {
  const isTlsInUrl = [...url.searchParams.keys()].some((name) => name.startsWith('ssl'));
  if (sslMode !== '' && !sslModes.includes(sslMode) && !isTlsInUrl) {
    throw new SettingsError(`PGSSLMODE takes ${sslModes.join(', ')}, not ${quote(sslMode)}`);
  }
  const isPasswordInUrl = url.password !== '' || url.searchParams.has('password');
  if (isPasswordInUrl && given.get('postgresUrl')?.source === '--postgres-url') {
    throw new SettingsError(
      '--postgres-url contains a password, which every user of this machine can read: use RAFTDB_POSTGRES_URL, RAFTDB_POSTGRES_PASSWORD or --postgres-password-file',
    );
  }
  if ([isPasswordInUrl, postgresPassword !== null, postgresPasswordFile !== null].filter(Boolean).length > 1) {
    throw new SettingsError(
      'more than one password for Postgres is given: keep only one of --postgres-password-file, RAFTDB_POSTGRES_PASSWORD and that in --postgres-url',
    );
  }
  if (postgresSchema !== null && Buffer.byteLength(postgresSchema) > postgresNameBytesMax) {
    throw new SettingsError(
      `the name of the schema, ${postgresSchema}, is too long: set another with --postgres-schema`,
    );
  }
}

/** Leaves out a pipe, which can be read only once. */
export function passwordPathOf(given: AllGiven): Pick<Settings, 'postgresPasswordPath'> {
  const text = given.get('postgresPasswordFile')?.text;
  const path = text === undefined ? undefined : parsePath(text);
  return path !== undefined && statSync(path, { throwIfNoEntry: false })?.isFile() === true
    ? { postgresPasswordPath: path }
    : {};
}

/** What users should know about the storage settings, although a node can run with them. */
export function notesOfStorage(
  { storage, dataDir, postgresUrl }: Settings,
  { given, variables }: { readonly given: AllGiven; readonly variables: AllGiven },
): readonly SettingsNote[] {
  if (storage === 'postgres') {
    return [...(postgresUrl === null ? [] : notesOfPostgresUrl(postgresUrl)), ...notesOfTexts(given)];
  }
  const ofPostgres: readonly SettingName[] = [
    'postgresSchema',
    'postgresSchemaPreferred',
    'postgresPassword',
    'postgresPasswordFile',
  ];
  const unused = ofPostgres
    .flatMap((name) => given.get(name) ?? [])
    .map(({ source }): SettingsNote => ({ level: 'warn', text: `${source} is not used: the data are kept in files` }));
  return [...unused, ...notesOfOtherDirectory(dataDir ?? '', { given, variables })];
}

/** The argument wins over the variable, which a container image sets for users who give no argument. */
function notesOfOtherDirectory(
  path: string,
  { given, variables }: { readonly given: AllGiven; readonly variables: AllGiven },
): readonly SettingsNote[] {
  const variable = variables.get('dataDir');
  const other = variable === undefined ? undefined : parsePath(variable.text);
  if (variable === undefined || given.get('dataDir') === variable || other === path) {
    return [];
  }
  const isLeft = other !== undefined && holdsData(other) && !holdsData(path);
  const text = `the data directory is ${path}, the last argument; ${variable.source} is not used, which names ${quote(variable.text)}`;
  return [isLeft ? { level: 'warn', text: `${text}, where there are data` } : { level: 'info', text }];
}

/** A password can have quotes around it and a schema a dollar sign in its name. Both are probably accidents. */
function notesOfTexts(given: AllGiven): readonly SettingsNote[] {
  const texts: readonly SettingName[] = [
    'postgresUrl',
    'postgresPassword',
    'postgresSchema',
    'postgresSchemaPreferred',
  ];
  return texts.flatMap((name): readonly SettingsNote[] => {
    const { source, text } = given.get(name) ?? { source: '', text: '' };
    const cause = hasVariable(text) ? unreplaced : name === 'postgresPassword' ? pasteErrorIn(text)?.cause : undefined;
    return cause === undefined ? [] : [{ level: 'warn', text: `${source} is used although it has ${cause}` }];
  });
}
