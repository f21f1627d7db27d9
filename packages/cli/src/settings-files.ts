import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { isBareRootSecret } from '../../../src/shared/protocol/tokens.js';
import { messageOf } from '../../client/src/message-of.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { decodeSettings, isObject } from './input.js';
import { placeOfJsonError, withoutPath } from './redaction.js';

export function readFlagFile(flag: string, file: string): Buffer {
  try {
    return readFileSync(expanded(file));
  } catch (error) {
    const mayBeSecret = flag === '--token-file' || flag === '--key';
    throw invalid(`The file for ${flag} cannot be read: ${mayBeSecret ? withoutPath(error) : messageOf(error)}`);
  }
}

/** Deployments without tokens may mount an empty file. */
export function readTokenFile(file: string): string | undefined {
  const name = `--token-file ${file}`;
  const text = decodeSettings(readFlagFile('--token-file', file), name);
  if (text.trim() === '') {
    process.stderr.write(`Warning: ${name} is empty. Continuing without a token.\n`);
    return undefined;
  }
  return tokenOf(text, name);
}

/** Accepts `ID.SECRET`, a JWT, or the bare root secret. */
export function tokenOf(text: string, name: string): string {
  const token = text.trim();
  if (!/^[!-~]+$/.test(token)) {
    throw invalid(`${name} must contain only the token: one line of UTF-8 without spaces or comments.`);
  }
  return isBareRootSecret(token) || !token.includes('.') ? `root.${token}` : token;
}

/** The file maps profile names to flags: `{"production": {"endpoints": "host-01"}}`. @param options - The flags in camel case. */
export function readProfile(name: string, options: readonly string[]): Readonly<Record<string, string>> {
  const configHome = process.env.XDG_CONFIG_HOME ?? '';
  const file = join(configHome === '' ? join(homedir(), '.config') : configHome, 'raftctl', 'profiles.json');
  const profiles = parseProfiles(file);
  if (!Object.hasOwn(profiles, name)) {
    throw invalid(`${file} has no profile ${name}. It has: ${Object.keys(profiles).join(', ') || 'none'}.`);
  }
  const profile = profiles[name];
  if (!isObject(profile)) {
    throw invalid(`${file}: profile ${name} must be an object, such as {"endpoints": "host-01:8091"}.`);
  }
  const settings = Object.entries(profile).map(([field, value]): [string, string] => {
    const option = field === 'token-file' ? 'tokenFile' : field;
    const place = `${file}: "${field}" in profile ${name}`;
    if (!options.includes(option)) {
      throw invalid(`${place} is not a setting. Use: ${options.join(', ')}.`);
    }
    return [option, settingOf(option, value ?? '', place)];
  });
  return Object.fromEntries(settings);
}

function parseProfiles(file: string): Readonly<Record<string, unknown>> {
  const text = decodeSettings(readFlagFile('--profile', file), file);
  let profiles: unknown;
  try {
    profiles = JSON.parse(text);
  } catch (error) {
    throw invalid(
      `${file} is not JSON${placeOfJsonError(error, text)}. Use UTF-8, double quotes, \\\\ for a backslash, and no comments or trailing commas.`,
    );
  }
  if (!isObject(profiles)) {
    throw invalid(`${file} must be an object of profiles, such as {"production": {"endpoints": "host-01:8091"}}.`);
  }
  return profiles;
}

function settingOf(option: string, value: unknown, place: string): string {
  if (option === 'endpoints' && Array.isArray(value) && value.every((each) => typeof each === 'string')) {
    return settingOf(option, value.join(','), place);
  }
  if (typeof value !== 'string') {
    throw invalid(`${place} must be a string${option === 'timeout' ? ' with a unit, such as "5s"' : ''}.`);
  }
  // Falling back to localhost could reach another cluster than the one that was meant.
  if (option === 'endpoints' && value.trim() === '') {
    throw invalid(`${place} is empty. Name at least one node.`);
  }
  return value.trim();
}

/** No shell expands `~/` in a profile. */
export function expanded(file: string): string {
  return /^~[/\\]/.test(file) ? join(homedir(), file.slice(2)) : file;
}

function invalid(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
