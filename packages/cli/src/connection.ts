import { RaftdbClient } from '../../client/src/index.js';
import type { ClientOptions } from '../../client/src/index.js';
import { durationMs } from '../../client/src/duration.js';
import { AttemptNotes } from './attempt-notes.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { exactJson } from '../../client/src/exact-json.js';
import { followingTokenFile, followTlsFiles } from './followed-files.js';
import { readFlagFile, readProfile, readTokenFile, tokenOf } from './settings-files.js';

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

export const defaultEndpoints = 'localhost:8091';

/** @param interrupted - Once it has aborted, no retry is announced: raftctl is about to exit. */
export function openClient(flags: ConnectionOptions, interrupted?: AbortSignal): RaftdbClient {
  const options = clientOptions(flags, interrupted);
  const { token, tokenFile, cacert, cert, key } = completed(flags);
  const isFromFile = token === undefined && tokenFile !== undefined;
  const client = new RaftdbClient({
    ...(isFromFile ? followingTokenFile(options, tokenFile) : options),
    limitsTokenWait: true,
  });
  if (options.tls !== undefined) {
    void followTlsFiles(client, { ca: cacert, cert, key }, options.tls);
  }
  return client;
}

export function clientOptions(flags: ConnectionOptions, interrupted?: AbortSignal): ClientOptions {
  const options = completed(flags);
  const { endpoints = defaultEndpoints, cacert, cert, key, timeout } = options;
  const token = tokenFrom(options);
  const hasTls = [cacert, cert, key].some((file) => file !== undefined);
  const tls = {
    ...(cacert === undefined ? {} : { ca: readFlagFile('--cacert', cacert) }),
    ...(cert === undefined ? {} : { cert: readFlagFile('--cert', cert) }),
    ...(key === undefined ? {} : { key: readFlagFile('--key', key) }),
  };
  if (hasTls && token !== undefined) {
    refusePlainHttp(endpoints);
  }
  const notes = new AttemptNotes({
    endpointCount: endpoints.split(',').length,
    hasTokenFile: options.tokenFile !== undefined,
    interrupted,
  });
  return {
    endpoints,
    json: exactJson,
    onAttempt: notes.record,
    token,
    tls: hasTls ? tls : undefined,
    timeoutMs: timeout === undefined ? undefined : durationMs('--timeout', timeout),
    waitWhenLimited: timeout === undefined,
  };
}

function tokenFrom({ token, tokenFile }: ConnectionOptions): string | undefined {
  if (token !== undefined) {
    return tokenOf(token, '--token or RAFTDB_TOKEN');
  }
  return tokenFile === undefined ? undefined : readTokenFile(tokenFile);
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
  return [profile === undefined ? {} : withoutEmpty(readProfile(profile, Object.keys(variables))), ...layers].reduce(
    over,
  );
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
