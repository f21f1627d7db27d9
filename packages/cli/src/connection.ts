import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { RaftdbClient } from '../../client/src/index.js';
import type { ClientOptions } from '../../client/src/index.js';
import { durationMs } from '../../client/src/duration.js';
import { messageOf } from '../../client/src/message-of.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { exactJson } from './exact-json.js';
import { parseJson } from './input.js';

/** How the nodes are reached. Each comes from a flag, else from a variable, else from a profile. */
export interface ConnectionOptions {
  readonly endpoints?: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly profile?: string;
  readonly timeout?: string;
}

/** The server ignores them. */
export const variables: Readonly<Record<keyof ConnectionOptions, string>> = {
  endpoints: 'RAFTDB_ENDPOINTS',
  token: 'RAFTDB_TOKEN',
  tokenFile: 'RAFTDB_TOKEN_FILE',
  cacert: 'RAFTDB_CACERT',
  cert: 'RAFTDB_CERT',
  key: 'RAFTDB_KEY',
  profile: 'RAFTDB_PROFILE',
  timeout: 'RAFTDB_TIMEOUT',
};

/** @param interrupted - Once it has aborted, no retry is announced: raftctl is about to exit. */
export function openClient(flags: ConnectionOptions, interrupted?: AbortSignal): RaftdbClient {
  return new RaftdbClient(clientOptions(flags, interrupted));
}

/** With `tls`, the client uses HTTPS for every endpoint without a scheme, the default included. */
export function clientOptions(flags: ConnectionOptions, interrupted?: AbortSignal): ClientOptions {
  const options = completed(flags);
  const { endpoints = 'localhost:8091', cacert, cert, key, timeout } = options;
  const token = options.token ?? (options.tokenFile === undefined ? undefined : tokenIn(options.tokenFile));
  const hasTls = [cacert, cert, key].some((file) => file !== undefined);
  const tls = {
    ...(cacert === undefined ? {} : { ca: read('--cacert', cacert) }),
    ...(cert === undefined ? {} : { cert: read('--cert', cert) }),
    ...(key === undefined ? {} : { key: read('--key', key) }),
  };
  if (hasTls && token !== undefined) {
    refusePlainHttp(endpoints);
  }
  const failed = new Set<string>();
  return {
    endpoints,
    json: exactJson,
    onAttempt: ({ endpoint, status }) => {
      // A single node that is down is no news: another one answers.
      if (status === null && !failed.has(endpoint) && interrupted?.aborted !== true) {
        failed.add(endpoint);
        if (failed.size === endpoints.split(',').length) {
          process.stderr.write(`No node answers yet: ${[...failed].join(', ')}. Trying again.\n`);
        }
      }
    },
    token,
    tls: hasTls ? tls : undefined,
    timeoutMs: timeout === undefined ? undefined : durationMs('--timeout', timeout),
  };
}

function refusePlainHttp(endpoints: string): void {
  const plain = endpoints.split(',').find((endpoint) => /^\s*http:\/\//i.test(endpoint));
  if (plain !== undefined) {
    throw new CommandFailure(
      `${plain.trim()} would get the token in clear text although TLS is configured. Use https://, or remove --cacert, --cert and --key from flags, variables and profile.`,
      exitCodes.wrongUse,
    );
  }
}

/** Flags count more than variables, and these more than a profile. */
export function completed(flags: ConnectionOptions): ConnectionOptions {
  const variablesSet = Object.entries(variables).map(([name, variable]) => [name, process.env[variable]]);
  const layers = [Object.fromEntries(variablesSet) as ConnectionOptions, flags].map(withoutEmpty);
  const profile = layers.findLast((layer) => layer.profile !== undefined)?.profile;
  return [profile === undefined ? {} : profileOf(profile), ...layers].reduce(over);
}

/** What a script sets to nothing is not set. */
function withoutEmpty(options: ConnectionOptions): ConnectionOptions {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => (value ?? '') !== ''));
}

/** A token takes the place of a file with one, and the other way round. */
function over(below: ConnectionOptions, above: ConnectionOptions): ConnectionOptions {
  const hasToken = (above.token ?? above.tokenFile) !== undefined;
  return { ...below, ...(hasToken ? { token: undefined, tokenFile: undefined } : {}), ...above };
}

/** The file has one object for each profile, with the names of the flags: `{"production": {"endpoints": "host-01"}}`. */
function profileOf(name: string): ConnectionOptions {
  const folder = process.env.XDG_CONFIG_HOME ?? join(homedir(), '.config');
  const file = join(folder, 'raftctl', 'profiles.json');
  const profiles = parseJson(read('--profile', file), file) as Readonly<
    Record<string, Readonly<Record<string, string>>>
  >;
  const profile = Object.hasOwn(profiles, name) ? profiles[name] : undefined;
  if (profile === undefined) {
    throw new CommandFailure(
      `${file} has no profile ${name}. It has: ${Object.keys(profiles).join(', ')}.`,
      exitCodes.wrongUse,
    );
  }
  const { 'token-file': tokenFile, ...others } = profile;
  const unknown = Object.keys(others).find((flag) => !Object.hasOwn(variables, flag));
  if (unknown !== undefined) {
    throw new CommandFailure(`${file}: ${name} has ${unknown}, which is no flag.`, exitCodes.wrongUse);
  }
  return tokenFile === undefined ? others : { ...others, tokenFile };
}

/** The root token is kept without its id. */
function tokenIn(file: string): string {
  const text = read('--token-file', file).trim();
  return text.includes('.') ? text : `root.${text}`;
}

function read(flag: string, file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    const reason = messageOf(error);
    throw new CommandFailure(`The file of ${flag} cannot be read: ${reason}`, exitCodes.wrongUse);
  }
}
