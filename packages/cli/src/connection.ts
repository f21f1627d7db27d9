import { RaftdbClient } from '../../client/src/index.js';
import type { ClientOptions } from '../../client/src/index.js';
import { durationMs } from '../../client/src/duration.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { exactJson } from '../../client/src/exact-json.js';
import { readFlagFile, readProfile, readTokenFile, tokenFileReader, tokenOf } from './settings-files.js';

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
  const { token, tokenFile } = completed(flags);
  const isFromFile = token === undefined && tokenFile !== undefined && options.token !== undefined;
  return new RaftdbClient({
    ...options,
    token: (isFromFile ? tokenFileReader(tokenFile) : undefined) ?? options.token,
    limitsTokenWait: true,
  });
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
  const endpointCount = endpoints.split(',').length;
  const failed = new Set<string>();
  let wasLimited = false;
  return {
    endpoints,
    json: exactJson,
    onAttempt: ({ endpoint, status, code }) => {
      if (code === 'TOO_MANY_REQUESTS' && !wasLimited) {
        wasLimited = true;
        process.stderr.write(`${endpoint} is limiting this client. Backing off.\n`);
      }
      // A single node that is down is no news: another one answers.
      if (status === null && code !== 'INVALID_PARAMETER' && !failed.has(endpoint) && interrupted?.aborted !== true) {
        failed.add(endpoint);
        if (failed.size === endpointCount) {
          process.stderr.write(`No node is responding: ${[...failed].join(', ')}. Retrying.\n`);
        }
      }
      if (status !== null) {
        if (failed.size === endpointCount) {
          process.stderr.write(`${endpoint} is responding again.\n`);
        }
        failed.clear();
      }
    },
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
