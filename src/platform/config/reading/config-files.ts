import { accessSync, constants, statSync } from 'node:fs';
import { ConfigModule } from '@nestjs/config';
import { closestMatch } from 'leven';
import { configOption, settingTable } from '../table/settings.js';
import type { SettingName } from '../table/settings.js';
import { SettingsError, quote } from '../values/messages.js';
import type { SettingsNote } from '../values/messages.js';
import { literalPath } from '../values/path-value.js';
import { MIB } from '../values/setting-row.js';
import { parseEnvLines } from './env-lines.js';
import type { Assignment } from './env-lines.js';
import type { FileSettings } from './load-settings.js';
import type { Given } from './read-arguments.js';
import { settingOfVariable } from './read-variables.js';

const fileBytesMax = MIB;

/** Reads the `.env` files that `--config` names. A later file wins. @throws SettingsError. */
export async function readConfigFiles(files: readonly string[]): Promise<FileSettings> {
  const given = new Map<SettingName, Given>();
  const variables: Record<string, string> = {};
  const notes: SettingsNote[] = [];
  for (const file of files) {
    const assignments = await readAssignments(file);
    const own = assignments.filter(isRead);
    checkNames(own);
    for (const { name, text, place } of own) {
      variables[name] = text;
      const setting = settingOfVariable({ name, text, place });
      if (setting !== null) {
        given.set(setting.name, { source: `${name} in ${place}`, text });
      }
    }
    notes.push(
      { level: 'info', text: `settings are read from ${shownPath(literalPath(file))}` },
      ...notesOfUnread(assignments.filter((assignment) => !isRead(assignment))),
    );
  }
  return { given, variables, notes };
}

async function readAssignments(file: string): Promise<Assignment[]> {
  const path = literalPath(file);
  const fault = faultOfFile(path);
  if (fault !== null) {
    throw new SettingsError(`the configuration file ${shownPath(path)} ${fault}`);
  }
  let assignments: Assignment[] = [];
  await ConfigModule.forRoot({
    envFilePath: path,
    validatePredefined: false,
    // Nest would copy the result into the environment, where the file's values could no longer be told from the others.
    parser: (bytes) => {
      assignments = parseEnvLines(bytes, shownPath(file));
      return {};
    },
  });
  return assignments;
}

/** Nest skips a missing file silently. A pipe is allowed, for `--config <(decrypt secrets)`. */
function faultOfFile(path: string): string | null {
  try {
    accessSync(path, constants.R_OK);
    const stats = statSync(path);
    const isUsable = (stats.isFile() && stats.size <= fileBytesMax) || stats.isFIFO();
    return isUsable ? null : 'is not a file of at most 1 MiB: name a .env file';
  } catch (error) {
    return `cannot be read (${String((error as NodeJS.ErrnoException).code)}): check its path and permissions`;
  }
}

function shownPath(path: string): string {
  return /[\p{C}]|\s$/u.test(path) ? quote(path) : path;
}

function isRead({ name }: Assignment): boolean {
  return name.startsWith('RAFTDB_') || name.startsWith('OTEL_');
}

function checkNames(assignments: readonly Assignment[]): void {
  const seen = new Map<string, Assignment>();
  for (const assignment of assignments) {
    const { name, text, place } = assignment;
    const former = seen.get(name) ?? assignment;
    if (former.text !== text) {
      throw new SettingsError(`${name} has different values in ${former.place} and ${place}: remove one`);
    }
    if (name === configOption.env) {
      throw new SettingsError(`${name} in ${place} cannot include another file: repeat ${configOption.flag} instead`);
    }
    seen.set(name, former);
  }
}

/** Other variables are no error, since an application may share the file. An unusual name may be part of a wrapped secret. */
function notesOfUnread(assignments: readonly Assignment[]): SettingsNote[] {
  const known = settingTable.map(({ env }) => env);
  return assignments.map(({ name, place }) => {
    const upper = name.toUpperCase().replace(/^-+/, '').replace(/[.-]/g, '_');
    const meant = known.find((env) => env === `RAFTDB_${upper}`) ?? closestMatch(upper, known, { maxDistance: 2 });
    const shown = meant !== undefined || /^[A-Z_]+$/.test(name) ? name : 'the variable';
    const advice = meant === undefined ? '' : `; did you mean ${meant}?`;
    return { level: 'warn', text: `${shown} in ${place} is not read: only RAFTDB_* and OTEL_* are${advice}` };
  });
}
