import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { defaultStoreBytes, withMemoryBudget } from '../table/memory-budget.js';
import { checkSettingRelations, withFollowing } from '../table/setting-relations.js';
import { flagOf, isSecret, namesSecretFile, settingTable } from '../table/settings.js';
import type { Setting, SettingName, Settings } from '../table/settings.js';
import { remedyFor } from '../suggestions/remedy.js';
import { dataUnder, requireNoneLeftBehind } from '../values/data-directory.js';
import { SettingsError, quote } from '../values/messages.js';
import type { SettingsNote } from '../values/messages.js';
import { parsePath } from '../values/path-value.js';
import { readSecretFile } from '../values/secret-files.js';
import { acceptedValues, parseSettingValue } from '../values/setting-value.js';
import type { SettingValue } from '../values/setting-value.js';
import { pasteErrorIn } from '../values/paste-errors.js';
import { availableMemoryBytes } from './available-memory.js';
import { readArguments } from './read-arguments.js';
import type { AllGiven, Given, Question } from './read-arguments.js';
import { notesOfNearVariables, readVariables } from './read-variables.js';
import type { Environment } from './read-variables.js';
import { checkStorageSettings, notesOfStorage, passwordPathOf } from './storage-settings.js';

/** What a command line asks for. */
export type CommandLine =
  | { readonly kind: 'run'; readonly settings: Settings; readonly notes: readonly SettingsNote[] }
  | { readonly kind: Question };

/** What the configuration files say, unchecked. */
export interface FileSettings {
  readonly given: AllGiven;
  /** Their `RAFTDB_*` and `OTEL_*` variables. */
  readonly variables: Environment;
  readonly notes: readonly SettingsNote[];
}

export const noFiles: FileSettings = { given: new Map(), variables: {}, notes: [] };

/**
 * Reads flags and environment. A flag wins over a variable, a variable over the files, and they over the default.
 *
 * A text is used as it is or refused. Nothing is guessed, and nothing is ignored without a note.
 *
 * @param args - The arguments after the name of the program.
 * @param env - A variable that starts with `RAFTDB_` and names no setting is an error, unless it belongs to tests or to
 * Kubernetes.
 * @throws SettingsError with one line that names the setting and what it accepts.
 */
export function loadSettings(args: readonly string[], env: Environment, files = noFiles): CommandLine {
  const line = readArguments(args, (env.RAFTDB_DATA_DIR ?? '') !== '' || files.given.has('dataDir'));
  if (line.kind !== 'run') {
    return line;
  }
  const variables = new Map([...files.given, ...readVariables(env)]);
  const given = withoutUnused(new Map([...variables, ...line.given]));
  const values = settingTable.map((setting) => [setting.name, valueOf(setting, given.get(setting.name))]);
  const read = Object.fromEntries(values) as unknown as Settings;
  const schemas =
    read.postgresSchema === null ? { postgresSchema: `raftdb_${read.id}` } : { postgresSchemaPreferred: null };
  const settings = withDerived({ ...read, ...schemas, ...passwordPathOf(given) }, (name) => given.has(name));
  checkTogether(settings, { given, files, env });
  const { storage, dataDir: path } = settings;
  if (storage === 'sqlite' && path !== null) {
    requireNoneLeftBehind({ path, text: given.get('dataDir')?.text ?? path, flagValues: line.flagValues });
  }
  const notes = [
    ...files.notes,
    ...notesOfOverridden(files, given),
    ...line.notes,
    ...notesOfNearVariables(env),
    ...notesOfStorage(settings, { given, variables }),
  ];
  return { kind: 'run', settings, notes };
}

/** These checks name settings by their flags, so the refusal adds which of them a file has set. */
function checkTogether(
  settings: Settings,
  { given, files, env }: { readonly given: AllGiven; readonly files: FileSettings; readonly env: Environment },
): void {
  try {
    checkSettingRelations(settings);
    checkStorageSettings(settings, { given, sslMode: env.PGSSLMODE ?? '' });
  } catch (error) {
    if (!(error instanceof SettingsError)) {
      throw error;
    }
    const flags = new Set(error.message.match(/--[a-z-]+|RAFTDB_\w+/g));
    const sources = [...files.given]
      .filter(([name, entry]) => given.get(name) === entry && flags.has(flagOf(name)))
      .map(([, { source }]) => source);
    // A misspelt name can be why a setting is missing.
    const misspelt = files.notes.map(({ text }) => text).filter((text) => text.includes('did you mean'));
    const hints = [...sources.map((source) => `see ${source}`), ...misspelt];
    throw hints.length === 0 ? error : new SettingsError(`${error.message} (${hints.join('; ')})`);
  }
}

/** Explains why a line of a file has no effect. The container image, for one, sets variables of its own. */
function notesOfOverridden(files: FileSettings, given: AllGiven): SettingsNote[] {
  return [...files.given].flatMap(([name, { source, text }]): SettingsNote[] => {
    const used = given.get(name);
    if (used === undefined || used.text === text) {
      return [];
    }
    const winner = used.source.startsWith('RAFTDB_') ? 'the environment' : 'the command line';
    return [{ level: 'info', text: `${source} is overridden by ${winner}` }];
  });
}

/** Replaces the defaults that depend on the memory or on other settings. */
function withDerived(read: Settings, isGiven: (name: SettingName) => boolean): Settings {
  const memoryBytes = isGiven('memoryBytes') ? read.memoryBytes : Math.min(read.memoryBytes, availableMemoryBytes());
  const settings = withFollowing(withMemoryBudget({ ...read, memoryBytes }, isGiven), isGiven);
  return isGiven('storeBytesMax')
    ? settings
    : { ...settings, storeBytesMax: defaultStoreBytes(settings, getHeapStatistics().heap_size_limit) };
}

/** The container image always sets a data directory. With Postgres it is not used and may be anything. */
function withoutUnused(given: AllGiven): AllGiven {
  const directory = given.get('dataDir');
  const isUnused = given.get('storage')?.text === 'postgres';
  const isBroken = directory !== undefined && directory.text !== '' && parsePath(directory.text) === undefined;
  return isUnused && isBroken ? new Map([...given].filter(([name]) => name !== 'dataDir')) : given;
}

function valueOf(setting: Setting, given: Given | undefined): SettingValue {
  if (given === undefined && setting.kind !== 'id') {
    return setting.default;
  }
  const text = given?.text ?? hostname();
  const value = parseSettingValue(setting, text);
  if (value !== undefined) {
    return given === undefined ? value : withSecretRead(setting, given, value);
  }
  if (given === undefined) {
    throw new SettingsError(`the host name ${quote(text)} cannot be the id of the node: give one with --id`);
  }
  throw new SettingsError(refusalOf(setting, given, remedyFor(setting, text)));
}

/** Replaces the path of a secret's file by the secret. */
function withSecretRead(setting: Setting, given: Given, value: SettingValue): SettingValue {
  if (setting.kind !== 'text' || !namesSecretFile(setting)) {
    return value;
  }
  const read = readSecretFile(String(value), setting.form);
  if ('fault' in read) {
    throw new SettingsError(refusalOf(setting, given, `; ${read.fault}`));
  }
  return read.secret;
}

/** Never repeats a secret, a URL that may contain one, or what may be a secret in place of the path of its file. */
function refusalOf(setting: Setting, { source, text }: Given, remedy: string): string {
  const form = setting.kind === 'text' ? setting.form : null;
  const takes = `${source} takes ${acceptedValues(setting)}`;
  const clean = pasteErrorIn(text)?.clean ?? text;
  if (namesSecretFile(setting) && /^[^/.~$]/.test(clean) && !existsSync(clean)) {
    return `${takes}; there is no such file in ${process.cwd()} (the value is not shown, in case it is the secret itself)`;
  }
  const shown = isSecret(setting) || form === 'postgresUrl' ? '' : `, not ${quote(text)}`;
  return `${takes}${shown}${remedy}${setting.kind === 'directory' ? dataUnder(text) : ''}`;
}
