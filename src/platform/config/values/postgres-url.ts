import { accessSync, constants, statSync } from 'node:fs';
import { closestMatch } from 'leven';
import type { SettingsNote } from './messages.js';
import { pasteErrorIn } from './paste-errors.js';

/** The URL parameters that the driver reads (`pg-connection-string`, and `ConnectionParameters` of `pg`). */
export const driverParameters = [
  'sslmode',
  'sslrootcert',
  'sslcert',
  'sslkey',
  'sslnegotiation',
  'ssl',
  'uselibpqcompat',
  'host',
  'port',
  'user',
  'password',
  'options',
  'client_encoding',
  'replication',
  'fallback_application_name',
  'statement_timeout',
  'lock_timeout',
  'idle_in_transaction_session_timeout',
  'query_timeout',
];

/**
 * Parameters of other programs, which stay in a URL that is copied from there. They have no effect here. One that requires TLS
 * is accepted only if the connection uses it.
 */
const ignored = [
  'application_name',
  'connect_timeout',
  'keepalives',
  'keepalives_idle',
  'keepalives_interval',
  'keepalives_count',
  'tcp_user_timeout',
  'target_session_attrs',
  'load_balance_hosts',
  'channel_binding',
  'gssencmode',
  'sslcompression',
  'sslsni',
  'ssl_min_protocol_version',
  'schema',
  'pgbouncer',
  'connection_limit',
  'pool_timeout',
];

/** The driver reads any other word as the strictest mode. */
const sslModes = ['disable', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify'];
const sslValues = ['true', '1', '0', 'no-verify'];

/** The start of a URL with credentials or a port but no host, as for a Unix socket. Postgres allows that, but `URL` does not. */
const withoutHost = /^\w+:\/\/(?:[^/?#]*@(?=(?::\d*)?(?:[/?]|$))|(?=:\d+(?:[/?]|$)))/;
const placeholderHost = 'none.invalid';

const encoded = 'in a user name and a password write %25 for %, %2F for /, %3F for ?, %23 for # and %40 for @';

/**
 * What is wrong with the URL of a Postgres server and what to write instead. Null if it is right.
 *
 * Any part of a malformed URL may be a password, so this and the notes repeat only words that are listed in this file.
 */
export function faultOfPostgresUrl(text: string): string | null {
  const trimmed = text.trim();
  if (!/^postgres(?:ql)?:\/\/./.test(trimmed)) {
    const pasteError = pasteErrorIn(trimmed);
    return pasteError === null ? 'it must begin with postgres://' : `it has ${pasteError.cause}`;
  }
  if (/\s#/.test(trimmed)) {
    return 'it has a trailing comment, which only a shell removes';
  }
  if (hostsOf(trimmed).includes(',')) {
    return 'it names several hosts: name one';
  }
  const url = URL.parse(withPlaceholderHost(trimmed));
  if (url === null) {
    return `it is not a URL: ${encoded}`;
  }
  return faultOfAddress(url) ?? faultOfSeparators(url) ?? faultOfParameters(url) ?? faultOfFiles(url);
}

/** The URL in a form that `URL` reads: without a host, its credentials and port become parameters. Undefined if it is wrong. */
export function standardPostgresUrl(text: string): string | undefined {
  if (faultOfPostgresUrl(text) !== null) {
    return undefined;
  }
  const trimmed = text.trim();
  if (!withoutHost.test(trimmed)) {
    return trimmed;
  }
  const { protocol, username, password, port, pathname, searchParams } = new URL(withPlaceholderHost(trimmed));
  for (const [name, value] of Object.entries({ user: username, password, port })) {
    if (value !== '' && !searchParams.has(name)) {
      searchParams.set(name, decodeURIComponent(value));
    }
  }
  return `${protocol}//${pathname || '/'}?${searchParams.toString()}`;
}

/** Lines for the log about parameters of a correct URL. */
export function notesOfPostgresUrl(url: string): readonly SettingsNote[] {
  const { searchParams } = new URL(url);
  const unused = [...new Set(searchParams.keys())].filter((name) => ignored.includes(name));
  const mode = searchParams.get('sslmode');
  return [
    ...unused.map((name): SettingsNote => ({
      level: 'info',
      text: `${name} in the Postgres URL has no effect`,
    })),
    ...(mode === null || sslModes.includes(mode)
      ? []
      : [{ level: 'warn', text: 'the sslmode in the Postgres URL is unknown, and is read as verify-full' } as const]),
  ];
}

/** Checks the files that each connection needs. @returns Null if each can be read. */
function faultOfFiles({ searchParams }: URL): string | null {
  for (const name of ['sslrootcert', 'sslcert', 'sslkey']) {
    const path = searchParams.get(name);
    const fault = path === null || path === '' ? null : faultOfFile(name, path);
    if (fault !== null) {
      return fault;
    }
  }
  return null;
}

function withPlaceholderHost(url: string): string {
  return url.replace(withoutHost, `$&${placeholderHost}`);
}

/** The part of a URL between the credentials and the path. */
function hostsOf(url: string): string {
  const [authority = ''] = url.replace(/^\w+:\/\//, '').split(/[/?#]/, 1);
  return authority.slice(authority.lastIndexOf('@') + 1);
}

function faultOfAddress(url: URL): string | null {
  if (!isEncoded(url.username) || !isEncoded(url.password)) {
    return `it has a "%" that does not start an encoded character: ${encoded}`;
  }
  // The rest of the password after such a character is read as another part of the URL, and the start of it as the host.
  const isHostOdd = (url.port !== '' && url.username === '') || url.hostname === placeholderHost;
  const isCut = (isHostOdd ? /@/ : /@.*[/:]/).test(url.pathname);
  if (isCut || url.hash.includes('@') || [...url.searchParams.keys()].some((name) => name.includes('@'))) {
    return `it has a "/", "?" or "#" before the host: ${encoded}`;
  }
  return null;
}

/** After a wrong separator, a password is part of a database, user or host, which the errors of Postgres and Node repeat. */
function faultOfSeparators({ hostname, pathname, hash, searchParams }: URL): string | null {
  const values = [...searchParams].filter(([name]) => name !== 'password').flat();
  return [hostname, pathname, hash, ...values].some((part) => /password\s*(?:=|%3d)/i.test(part))
    ? 'its password follows a wrong separator: write one "?" before the first parameter, and "&" before each other'
    : null;
}

function isEncoded(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}

function faultOfParameters({ searchParams }: URL): string | null {
  for (const [index, [name, value]] of [...searchParams].entries()) {
    const fault = faultOfName(name, index + 1) ?? faultOfValue(name, value, searchParams);
    if (fault !== null) {
      return fault;
    }
  }
  return null;
}

function faultOfName(name: string, position: number): string | null {
  if (driverParameters.includes(name) || ignored.includes(name)) {
    return null;
  }
  const all = [...driverParameters, ...ignored];
  const plain = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '');
  const meant =
    all.find((each) => plain(each) === plain(name)) ?? closestMatch(name.toLowerCase(), all, { maxDistance: 2 });
  if (['dbname', 'database', 'db'].includes(name.toLowerCase())) {
    return `its parameter ${name.toLowerCase()} is not read: write the database after the host, postgres://host/database`;
  }
  const advice = meant === undefined ? 'leave it out, or write %26 for an "&" in a password' : `write ${meant}`;
  return `the driver does not know its parameter number ${position}: ${advice}`;
}

function faultOfValue(name: string, value: string, parameters: URLSearchParams): string | null {
  const mode = parameters.get('sslmode') ?? parameters.get('ssl') ?? 'disable';
  const isProven = !['disable', '0', 'no-verify'].includes(mode);
  if (name.startsWith('ssl') && value === '') {
    return `its parameter ${name} is empty: give it a value, or leave it out`;
  }
  // The driver would read any other word as options of a TLS socket.
  if (name === 'ssl' && !parameters.has('sslmode') && !sslValues.includes(value)) {
    return 'its parameter ssl takes true or 0: write sslmode=verify-full for TLS, or sslmode=disable';
  }
  if (ignored.includes(name) && value === 'require' && !isProven) {
    return `its parameter ${name}=require is not read: write sslmode=verify-full, which verifies the identity of the server`;
  }
  return null;
}

/** It does not read the file, which would empty a named pipe. */
function faultOfFile(name: string, path: string): string | null {
  try {
    accessSync(path, constants.R_OK);
    return statSync(path).isDirectory() ? `its parameter ${name} names a folder: name a file` : null;
  } catch (error) {
    const advice =
      name === 'sslrootcert' && path === 'system' ? ': leave it out to use the default CAs of Node.js' : '';
    const reason = typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : 'no file';
    return `its parameter ${name} names a file that cannot be read (${reason})${advice}`;
  }
}
