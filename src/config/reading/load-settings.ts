import { hostname } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { defaultStoreBytes, withMemoryBudget } from '../table/memory-budget.js';
import { checkSettingRelations, withFollowing } from '../table/setting-relations.js';
import { isSecret, settingTable } from '../table/settings.js';
import type { Setting, SettingName, Settings } from '../table/settings.js';
import { remedyFor } from '../typed/remedy.js';
import { dataUnder, requireNoneLeftBehind } from '../values/data-directory.js';
import { SettingsError, quote } from '../values/messages.js';
import type { SettingsNote } from '../values/messages.js';
import { parsePath } from '../values/path-value.js';
import { acceptedValues, parseSettingValue } from '../values/setting-value.js';
import type { SettingValue } from '../values/setting-value.js';
import { availableMemoryBytes } from './available-memory.js';
import { readArguments } from './read-arguments.js';
import type { AllGiven, Given, Question } from './read-arguments.js';
import { notesOfNearVariables, readVariables } from './read-variables.js';
import type { Environment } from './read-variables.js';
import { checkStorageSettings, notesOfStorage } from './storage-settings.js';

/** What a command line asks for. */
export type CommandLine =
  | { readonly kind: 'run'; readonly settings: Settings; readonly notes: readonly SettingsNote[] }
  | { readonly kind: Question };

/**
 * Reads flags and environment. A flag wins over a variable, a variable over the default.
 *
 * A text is used as it is or refused. Nothing is guessed, and nothing is ignored without a note.
 *
 * @param args - The arguments after the name of the program.
 * @param env - A variable that starts with `RAFTDB_` and names no setting is an error, unless it belongs to tests or to
 * Kubernetes.
 * @throws SettingsError with one line that names the setting and what it accepts.
 */
export function loadSettings(args: readonly string[], env: Environment): CommandLine {
  const line = readArguments(args, (env.RAFTDB_DATA_DIR ?? '') !== '');
  if (line.kind !== 'run') {
    return line;
  }
  const variables = readVariables(env);
  const given = withoutUnused(new Map([...variables, ...line.given]));
  const values = settingTable.map((setting) => [setting.name, valueOf(setting, given.get(setting.name))]);
  const read = Object.fromEntries(values) as unknown as Settings;
  const settings = withDerived({ ...read, postgresSchema: read.postgresSchema ?? `raftdb_${read.id}` }, (name) =>
    given.has(name),
  );
  checkSettingRelations(settings);
  checkStorageSettings(settings, { given, sslMode: env.PGSSLMODE ?? '' });
  const { storage, dataDir: path } = settings;
  if (storage === 'sqlite' && path !== null) {
    requireNoneLeftBehind({ path, text: given.get('dataDir')?.text ?? path, flagValues: line.flagValues });
  }
  const notes = [...line.notes, ...notesOfNearVariables(env), ...notesOfStorage(settings, { given, variables })];
  return { kind: 'run', settings, notes };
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
    return value;
  }
  if (given === undefined) {
    throw new SettingsError(`the host name ${quote(text)} cannot be the id of the node: give one with --id`);
  }
  // Secrets are not repeated, and a URL may contain one.
  const mayHoldSecret = isSecret(setting) || (setting.kind === 'text' && setting.form === 'postgresUrl');
  const refusal = `${given.source} takes ${acceptedValues(setting)}${mayHoldSecret ? '' : `, not ${quote(text)}`}`;
  const data = setting.kind === 'directory' ? dataUnder(text) : '';
  throw new SettingsError(`${refusal}${remedyFor(setting, text)}${data}`);
}
