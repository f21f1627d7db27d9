import type { SettingRow } from '../values/setting-row.js';
import { commonSettings } from './common-settings.js';
import { furtherSettings } from './further-settings.js';

/**
 * Every setting of a node by group, in the order in which they are shown. The flag is the name in kebab-case, the variable
 * is the name in upper case after `RAFTDB_`. Flags, variables, `--help` and docs/reference/settings.md are made from these rows.
 */
const groups = { ...commonSettings, ...furtherSettings };

type Groups = typeof groups;
type GroupName = keyof Groups;

export type SettingName = { [Group in GroupName]: keyof Groups[Group] }[GroupName];

type RowOf<Name extends SettingName> = Extract<Groups[GroupName], Record<Name, unknown>>[Name];

/** Null if nothing was given. */
type NullableKind = 'bind' | 'directory' | 'text';

type ValueOf<Row> = Row extends { kind: 'integer' }
  ? number
  : Row extends { kind: 'flag' }
    ? boolean
    : Row extends { kind: 'choice'; choices: readonly (infer Choice)[] }
      ? Choice
      : Row extends { kind: 'list' }
        ? readonly string[]
        : Row extends { kind: NullableKind }
          ? string | null
          : string;

/** The settings of a node as plain data. Every value is within its bounds and fits the others. */
export type Settings = { readonly [Name in SettingName]: ValueOf<RowOf<Name>> } & {
  /** Only the default size of the history yields to a member with less memory. */
  readonly isHistorySizeGiven?: true;
  /** Where `postgresPasswordFile` was read from, if that can be read again. */
  readonly postgresPasswordPath?: string;
};

/** The names of the settings that are numbers. */
export type NumberName = { [Name in SettingName]: Settings[Name] extends number ? Name : never }[SettingName];

/** One row of the table, and what follows from its place there. */
export type Setting = SettingRow & {
  readonly name: SettingName;
  readonly group: GroupName;
  /** Whether `--help` shows it without being asked for all. */
  readonly isCommon: boolean;
  /** Environment variable. */
  readonly env: string;
  /** Flag with its two dashes. Null for the positional argument and for secrets. */
  readonly flag: string | null;
};

/** The settings in the order of their groups. */
export const settingTable: readonly Setting[] = (Object.keys(groups) as GroupName[]).flatMap((group) =>
  Object.entries<SettingRow>(groups[group]).map(([name, row]) => {
    const words = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    return {
      ...row,
      name: name as SettingName,
      group,
      isCommon: group in commonSettings,
      env: `RAFTDB_${words.replaceAll('-', '_').toUpperCase()}`,
      flag: row.kind === 'directory' || isSecret(row) ? null : `--${words}`,
    };
  }),
);

/** Names the files with further settings. It is no setting itself: a running node does not depend on it. */
export const configOption = { flag: '--config', env: 'RAFTDB_CONFIG' } as const;

/** The setting of this name. */
export function settingOf(name: SettingName): Setting {
  const setting = settingTable.find((candidate) => candidate.name === name);
  if (setting === undefined) {
    throw new Error(`the table of settings has no ${name}`);
  }
  return setting;
}

/** The flag of a setting, or its variable if it has no flag. */
export function flagOf(name: SettingName): string {
  const { flag, env } = settingOf(name);
  return flag ?? env;
}

/** Whether the setting is given as a path, and has the secret in that file as its value. */
export function namesSecretFile(row: SettingRow): boolean {
  return row.kind === 'text' && (row.form === 'secretFile' || row.form === 'keyFile');
}

/** Whether the setting can only be given as a variable. */
export function isSecret(row: SettingRow): boolean {
  return row.kind === 'text' && row.form === 'secret';
}
