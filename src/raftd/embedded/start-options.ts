import { loadSettings } from '../../platform/config/reading/load-settings.js';
import { SettingsError } from '../../platform/config/values/messages.js';
import { settingTable } from '../../platform/config/table/settings.js';
import type { SettingName, Settings } from '../../platform/config/table/settings.js';

/**
 * Settings of a node, named as in docs/reference/settings.md but in camel case: `{ electionTimeoutMs: 500 }`. The defaults are those of
 * that page, except for the addresses, the folder, the id and the log level: see `startNode`.
 */
export type StartOptions = {
  readonly [Name in Exclude<SettingName, 'join'>]?: Settings[Name] | undefined;
} & {
  /** Members to join through: addresses (`host:port`) or the `url` of running nodes. */
  readonly join?: string | readonly string[] | undefined;
};

/**
 * Checks the options as `raftd` checks its flags and variables. The variables of this process are not read.
 *
 * @throws SettingsError with one line that names the option and what it accepts.
 */
export function settingsOf(options: StartOptions): Settings {
  const given = Object.entries(options).filter(([, value]) => (value ?? null) !== null);
  try {
    const line = loadSettings(
      [],
      Object.fromEntries(given.map(([name, value]) => [variableOf(name), textOf(name, value)])),
    );
    if (line.kind !== 'run') {
      throw new SettingsError('the options say how a node runs');
    }
    return line.settings;
  } catch (error) {
    throw error instanceof SettingsError ? new SettingsError(inNamesOfOptions(error.message)) : error;
  }
}

function variableOf(name: string): string {
  const setting = settingTable.find((candidate) => candidate.name === name);
  if (setting === undefined) {
    throw new SettingsError(`${JSON.stringify(name)} is not an option; docs/reference/settings.md has the names`);
  }
  return setting.env;
}

function textOf(name: string, value: unknown): string {
  if (name !== 'join') {
    return String(value);
  }
  return [value].flat().map(addressOf).join(',');
}

/** Reads `http://host:port/` as `host:port`. Any other text stays as it is. */
function addressOf(target: unknown): string {
  return String(target).replace(/^http:\/\/([^/]*)\/?$/, '$1');
}

/** Replaces flags and variables in a message by the names of the options. */
function inNamesOfOptions(message: string): string {
  return message.replace(/RAFTDB_[A-Z_]+|--[a-z][a-z-]*/g, (given) => {
    const setting = settingTable.find(({ env, flag }) => env === given || flag === given);
    return setting?.name ?? given;
  });
}
