import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { settingTable } from '../../../../src/platform/config/table/settings.js';
import type { Setting } from '../../../../src/platform/config/table/settings.js';
import { acceptedOf, loaded, refusalOf } from '../../../support/config/loaded.js';

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-spellings-'));
  writeFileSync(join(folder, 'secret'), `${'geheim-'.repeat(6)}\n`);
  writeFileSync(join(folder, 'keys'), 'ab'.repeat(32));
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** How a right text arrives from a file saved on Windows, an env file, a document or a careless hand. */
const accidents: readonly (readonly [name: string, spell: (text: string) => string])[] = [
  ['a carriage return', (text) => `${text}\r`],
  ['a line end', (text) => `${text}\n`],
  ['double quotes', (text) => `"${text}"`],
  ['single quotes', (text) => `'${text}'`],
  ['typographic quotes', (text) => `\u201c${text}\u201d`],
  ['a space before', (text) => ` ${text}`],
  ['a space behind', (text) => `${text} `],
  ['a space that does not break', (text) => `${text}\u00a0`],
  ['a byte-order mark', (text) => `\ufeff${text}`],
  ['a comment', (text) => `${text} # for now`],
];

/** A text that the setting accepts, other than its default. */
function rightText(setting: Setting): string {
  switch (setting.kind) {
    case 'id':
      return 'node01';
    case 'address':
      return 'host-01:9000';
    case 'list':
      return {
        addresses: 'host-01:9000',
        origins: 'https://app.example.com',
        networks: '10.0.0.0/8',
        clientOverrides: 'batch:requests=100',
        names: 'node-01.example.com',
      }[setting.form];
    case 'bind':
      return '127.0.0.1';
    case 'directory':
      return join(folder, 'data');
    case 'choice':
      return setting.choices.find((choice) => choice !== setting.default) ?? '';
    case 'integer':
      return String(setting.default);
    case 'flag':
      return 'false';
    case 'text':
      return {
        postgresUrl: 'postgres://db.test/app',
        secret: 'geheim',
        secretFile: join(folder, 'secret'),
        keyFile: join(folder, 'keys'),
        file: join(folder, 'file'),
        folder,
        schema: 'nodes',
        issuers: '{"sso":{"url":"https://sso.test","audience":"raftdb"}}',
      }[setting.form];
  }
}

/** What the setting becomes by its variable, whatever else must be given with it. */
function byVariable(setting: Setting, text: string): ReturnType<typeof loaded> {
  const isOfPostgres = setting.name.startsWith('postgres') || setting.name === 'storage';
  return loaded(setting.kind === 'directory' ? [] : [join(folder, 'data')], {
    ...(isOfPostgres ? { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: 'postgres://db.test/app' } : {}),
    ...(setting.name === 'jwtIssuers' ? { RAFTDB_ROOT_TOKEN_FILE: join(folder, 'secret') } : {}),
    [setting.env]: text,
  });
}

/** Whether a text that is not quite right gives what the right one gives, or is refused by a line that says why. */
function isAnswered(setting: Setting, text: string): boolean {
  const result = byVariable(setting, text);
  if ('refusal' in result) {
    return new RegExp(`^${setting.env} takes .*(; it has |: write )`).test(result.refusal);
  }
  if (setting.name === 'postgresPassword') {
    // Quotes and spaces can be part of a password: it is taken with them, and the log says so.
    return 'notes' in result && result.notes.some((note) => note.text.includes('is used although it has'));
  }
  return isDeepStrictEqual(result, byVariable(setting, rightText(setting)));
}

it('every setting has a text that is right', () => {
  expect(settingTable.filter((setting) => 'refusal' in byVariable(setting, rightText(setting)))).toEqual([]);
});

it.each(accidents)('a text with %s is read as the one without, or refused with the reason', (_, spell) => {
  const wrong = settingTable.filter((setting) => !isAnswered(setting, spell(rightText(setting))));
  expect(wrong.map(({ name }) => name)).toEqual([]);
});

it('an empty variable is refused, whatever it sets', () => {
  for (const setting of settingTable) {
    expect(byVariable(setting, '')).toEqual({
      refusal: expect.stringMatching(new RegExp(`^${setting.env} takes .*: leave it out`)),
    });
  }
});

describe('a refusal says what to write', () => {
  it.each([
    ['RAFTDB_ID', 'node01\r', 'node01'],
    ['RAFTDB_ID', 'ｎode01', 'node01'],
    ['RAFTDB_HADDR', 'http://host:8091/', 'host:8091'],
    ['RAFTDB_HADDR', 'host', 'host:8091'],
    ['RAFTDB_RADDR', 'host', 'host:8089'],
    ['RAFTDB_HADDR', '::1:9000', '[::1]:9000'],
    ['RAFTDB_HADDR', 'fe80::1', '[fe80::1]:8091'],
    ['RAFTDB_HADDR', 'host\u201301:8091', 'host-01:8091'],
    ['RAFTDB_HTTP_BIND', ':9000', '0.0.0.0:9000'],
    ['RAFTDB_HTTP_BIND', '*', '0.0.0.0'],
    ['RAFTDB_HTTP_BIND', '9000', '0.0.0.0:9000'],
    ['RAFTDB_JOIN', 'http://a:1/ b:2;c:3', 'a:1,b:2,c:3'],
    ['RAFTDB_TRUSTED_PROXIES', '10.0.0.0/8 fd00::/8', '10.0.0.0/8,fd00::/8'],
    ['RAFTDB_CLIENT_OVERRIDES', 'batch:requests=1;web:watches=2', 'batch:requests=1,web:watches=2'],
    ['RAFTDB_CORS_ORIGINS', 'https://app.example.com/', 'https://app.example.com'],
    ['RAFTDB_CORS_ORIGINS', 'https://App.Example.com', 'https://app.example.com'],
    ['RAFTDB_CORS_ORIGINS', 'https://app.example.com/page?a=1', 'https://app.example.com'],
    ['RAFTDB_CORS_ORIGINS', 'https://app.example.com:443', 'https://app.example.com'],
    ['RAFTDB_CORS_ORIGINS', 'https://b\u00fccher.example', 'https://xn--bcher-kva.example'],
    ['RAFTDB_CORS_ORIGINS', 'app.example.com', 'https://app.example.com'],
    ['RAFTDB_CORS_ORIGINS', 'localhost:3000;[::1]:80', 'http://localhost:3000,http://[::1]'],
    ['RAFTDB_LEARNER', 'True', 'true'],
    ['RAFTDB_LEARNER', 'off', 'false'],
    ['RAFTDB_LEARNER', '1', 'true'],
    ['RAFTDB_LOG_LEVEL', 'WARNING', 'warn'],
    ['RAFTDB_STORAGE', 'postgresql', 'postgres'],
    ['RAFTDB_REQUEST_TIMEOUT_MS', '10s', '10000'],
    ['RAFTDB_REQUEST_TIMEOUT_MS', '1.5 min', '90000'],
    ['RAFTDB_REQUEST_TIMEOUT_MS', '1e3', '1000'],
    ['RAFTDB_REQUEST_TIMEOUT_MS', '\uff15\uff10\uff10', '500'],
    ['RAFTDB_SNAPSHOT_BYTES', '64MiB', '67108864'],
    ['RAFTDB_SNAPSHOT_BYTES', '64MB', '64000000'],
    ['RAFTDB_SNAPSHOT_ENTRIES', '50_000', '50000'],
    ['RAFTDB_SNAPSHOT_ENTRIES', '50,000', '50000'],
    ['RAFTDB_SNAPSHOT_ENTRIES', '"50000"', '50000'],
  ])('%s=%s: %s', (name, text, right) => {
    expect(refusalOf(['d'], { [name]: text })).toMatch(/: write \S+$/);
    expect(
      refusalOf(['d'], { [name]: text })
        .split(': write ')
        .at(-1),
    ).toBe(right);
  });

  it.each([
    ['RAFTDB_ID', '$(POD_NAME)'],
    ['RAFTDB_JOIN', '${MEMBERS}'],
    ['RAFTDB_TICK_MS', '$TICK'],
    ['RAFTDB_CLIENT_OVERRIDES', '${APP}:requests=1'],
  ])('and that nothing has replaced a variable: %s=%s', (name, text) => {
    expect(refusalOf(['d'], { [name]: text })).toMatch(/; it has an unexpanded variable$/);
  });

  it.each(['${LOGS}', '${LOGS:-logs}', '${LOGS?unset}'])('and that nothing has replaced the path %s', (text) => {
    expect(refusalOf(['d'], { RAFTDB_AUDIT_FILE: text })).toMatch(
      /; it has an unexpanded variable: write the whole path$/,
    );
  });

  it.each([
    ['https://app.example.com/', 'a path or a trailing slash'],
    ['https://App.example.com', 'upper case letters'],
    ['http://app.example.com:80', 'a port or characters that browsers normalize'],
    ['app.example.com', 'no scheme'],
    ['ftp://app.example.com', 'something other than an origin'],
    ['https://*.example.com', 'a wildcard, but each origin must be listed'],
    ['https://app.example.com,*', 'a "*" together with other origins, but it must be used alone'],
    ['null', '"null", which browsers send for files and sandboxed pages, and only "*" allows those'],
  ])('and why no browser sends the origin %s', (text, cause) => {
    expect(refusalOf(['--cors-origins', text, 'd'])).toContain(`; it has ${cause}`);
  });

  it('and nothing where it can only guess', () => {
    expect(refusalOf(['d'], { RAFTDB_SNAPSHOT_ENTRIES: '50.000' })).not.toContain('write');
    expect(refusalOf(['d'], { RAFTDB_TICK_MS: '1h' })).not.toContain('write');
    expect(refusalOf(['d'], { RAFTDB_REMOVE_DEAD_AFTER_MS: '64MiB' })).not.toContain('write');
  });

  it('and where a node listens, to an address that nobody can dial', () => {
    expect(refusalOf(['-haddr', '0.0.0.0:8091', 'd'])).toContain('--http-bind 0.0.0.0:8091');
    expect(refusalOf(['-haddr', ':8091', 'd'])).toContain('--http-bind 0.0.0.0:8091');
    expect(refusalOf(['-raddr', '[::]:8089', 'd'])).toContain('--raft-bind [::]:8089');
  });

  it('and how the data of a schema are kept', () => {
    const env = { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: 'postgres://db.test/app' };
    expect(refusalOf([], { ...env, RAFTDB_POSTGRES_SCHEMA: 'nodes\r' })).toContain(
      'ALTER SCHEMA U&"nodes\\000d" RENAME TO "nodes"',
    );
  });
});

it.each(['10.0.0.0/8:requests=1', 'fd00::/8:watches=0', 'batch:requests=1:watches=2'])(
  'the override %s is refused, since it would apply to nobody',
  (text) => {
    expect(refusalOf(['--client-overrides', text, 'd'])).toContain('not a range');
  },
);

it('a list of sites is taken with spaces between them', () => {
  expect(acceptedOf(['--cors-origins', 'https://a.test, http://b.test:3000', 'd']).settings.corsOrigins).toEqual([
    'https://a.test',
    'http://b.test:3000',
  ]);
  expect(acceptedOf(['--cors-origins', '*', 'd']).settings.corsOrigins).toEqual(['*']);
  expect(acceptedOf(['d']).settings.corsOrigins).toEqual([]);
});

it('a text that may be meant is taken, and the log says what is odd about it', () => {
  const env = {
    RAFTDB_STORAGE: 'postgres',
    RAFTDB_POSTGRES_URL: 'postgres://db.test/app',
    RAFTDB_POSTGRES_PASSWORD: '${PASSWORD}',
    RAFTDB_POSTGRES_SCHEMA: 'node_$(POD_NAME)',
  };
  const { settings, notes } = acceptedOf([], env);
  expect(settings.postgresSchema).toBe('node_$(POD_NAME)');
  expect(notes.map(({ text }) => text)).toEqual([
    'RAFTDB_POSTGRES_PASSWORD is used although it has an unexpanded variable',
    'RAFTDB_POSTGRES_SCHEMA is used although it has an unexpanded variable',
  ]);
});

it('TLS that PGSSLMODE asks for is not left out over its spelling', () => {
  const env = { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: 'postgres://db.test/app', PGSSLMODE: 'REQUIRE' };
  expect(refusalOf([], env)).toContain('PGSSLMODE takes disable, allow, prefer, require');
  expect(acceptedOf([], { ...env, PGSSLMODE: 'require' }).notes).toEqual([]);
  expect(acceptedOf([], { ...env, RAFTDB_POSTGRES_URL: 'postgres://db.test/app?sslmode=verify-full' }).notes).toEqual(
    [],
  );
});

describe('a name that is not ours', () => {
  it.each([
    ['--port', '--haddr'],
    ['--http-addr', '--http-bind'],
    ['--data-dir', 'the data directory is the last argument'],
    ['-v', '--version'],
    ['--name', '--id'],
    ['--peers', '--join'],
    ['--ID', '--id'],
    ['--election_timeout_ms', '--election-timeout-ms'],
    ['--electionTimeoutMs', '--election-timeout-ms'],
    ['--no-learner', '--learner=false'],
    ['-id:node01', '--id'],
  ])('%s is led to %s', (flag, right) => {
    expect(refusalOf([flag, 'd'])).toMatch(new RegExp(`^-.* is not a setting.*${right}`));
  });

  it('is led to a variable where it is one', () => {
    expect(refusalOf(['d'], { RAFTDB_PORT: '80' })).toContain('RAFTDB_HADDR is HOST:PORT');
    expect(refusalOf(['d'], { RAFTDB_LOGLEVEL: 'debug' })).toContain('did you mean RAFTDB_LOG_LEVEL?');
  });

  it('is noted where it begins almost like a variable, and left to other programs where it does not', () => {
    const env = {
      RAFTD_LOG_LEVEL: 'debug',
      RAFTD_WHATEVER: 'x',
      raftdb_tick_ms: '20',
      RAFT_ID: 'x',
      RAFT_HOME: '/opt/raft',
      RAFTD_PORT: 'tcp://10.0.0.1:8091',
      RAFTD_SERVICE_HOST: '10.0.0.1',
    };
    const { settings, notes } = acceptedOf(['d'], env);
    expect(settings.logLevel).toBe('info');
    expect(notes.map(({ level, text }) => [level, text.split(' ', 1)[0]])).toEqual([
      ['warn', 'RAFTD_LOG_LEVEL'],
      ['warn', 'RAFTD_WHATEVER'],
      ['warn', 'raftdb_tick_ms'],
      ['warn', 'RAFT_ID'],
    ]);
    expect(notes[0]?.text).toContain('did you mean RAFTDB_LOG_LEVEL?');
  });
});

it.each([
  ['--jwt-issuers', '{"sso":{"url":"https://sso.test","audience":"raftdb"}}'],
  ['--token-mode', 'require'],
])('%s is refused without a root token, because it would protect nothing', (flag, text) => {
  const args = [flag, text, join(folder, 'data')];
  expect(loaded(args)).toEqual({ refusal: expect.stringContaining('add --root-token-file') });
  expect(loaded(['--root-token-file', join(folder, 'secret'), ...args])).not.toHaveProperty('refusal');
});
