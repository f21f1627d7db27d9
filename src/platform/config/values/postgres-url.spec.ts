import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, expect, it } from '@jest/globals';
import { driverParameters, faultOfPostgresUrl, notesOfPostgresUrl, standardPostgresUrl } from './postgres-url.js';

/** A file that is there, for what only looks whether it can be read. */
const file = encodeURIComponent(import.meta.filename);

describe('the URL of a Postgres server', () => {
  it.each([
    'postgres://db',
    'postgresql://app@db:5432/app',
    'postgres://app:1%25%2F%3F%23%40@db/app',
    'postgres://app:a@b@db/app',
    'postgres:///app?host=/var/run/postgresql',
    'postgres://%2Fvar%2Frun%2Fpostgresql/app',
    `postgres://db/app?sslmode=verify-full&sslrootcert=${file}`,
    'postgres://db/app?ssl=true',
    'postgres://db/app?ssl=no-verify&statement_timeout=1000',
    'postgres://db/app?sslmode=require&channel_binding=require',
    'postgres://db/app?ssl=true&channel_binding=require',
    'postgres://db/app?user=a@b&connect_timeout=10',
    ' postgres://db/app\r\n',
  ])('is right as %j', (url) => {
    expect(faultOfPostgresUrl(url)).toBeNull();
    expect(standardPostgresUrl(url)).toBe(url.trim());
  });

  it.each([
    ['postgres://app@/db?host=/socket', 'postgres:///db?host=%2Fsocket&user=app'],
    ['postgresql://app:a%26b@c@:5433/db?host=/s', 'postgresql:///db?host=%2Fs&user=app&password=a%26b%40c&port=5433'],
    ['postgres://:5433/db?host=/s', 'postgres:///db?host=%2Fs&port=5433'],
    [' postgres://app@?host=/s&user=other\r\n', 'postgres:///?host=%2Fs&user=other'],
  ])('is right without a host as %j', (url, standard) => {
    expect([faultOfPostgresUrl(url), standardPostgresUrl(url)]).toEqual([null, standard]);
  });

  it.each([
    ['postgres://db/app?sslMode=require', 'write sslmode'],
    ['postgres://db/app?ssl_mode=require', 'write sslmode'],
    ['postgres://db/app?SSLMODE=require', 'write sslmode'],
    ['postgres://db/app?sslmod=require', 'write sslmode'],
    ['postgres://db/app?ssl-root-cert=/ca', 'write sslrootcert'],
    ['postgres://db/app?sslcrl=/crl', 'the driver does not know its parameter number 1'],
    ['postgres://db/app?colour=blue', 'leave it out'],
    ['postgres://db?dbname=app', 'postgres://host/database'],
    ['postgres://db/app?sslmode=', 'sslmode is empty'],
    ['postgres://db/app?ssl=require', 'write sslmode='],
    ['postgres://db/app?channel_binding=require', 'write sslmode='],
    ['postgres://db/app?sslmode=disable&gssencmode=require', 'write sslmode='],
    ['postgres://db/app?sslrootcert=/none/ca.pem', 'sslrootcert names a file that cannot be read (ENOENT)'],
    ['postgres://db/app?sslrootcert=/', 'sslrootcert names a folder'],
    ['postgres://db/app?sslkey=/none/key.pem', 'sslkey names'],
    ['postgres://db-1:5432,db-2:5432/app', 'name one'],
    ['postgres://db/app # for now', 'a trailing comment'],
    ['"postgres://db/app"', 'quotes around it'],
    ['jdbc:postgresql://db/app', 'must begin with postgres://'],
    ['mysql://db/app', 'must begin with postgres://'],
  ])('is refused as %s', (url, words) => {
    expect(faultOfPostgresUrl(url)).toContain(words);
  });

  it.each([
    'geheim%',
    '%zzgeheim',
    '%E9geheim',
    '12#geheim',
    '12/geheim',
    '12?geheim',
    'geheim#1',
    'geheim/1',
    'a@/geheim',
    'a@?geheim',
    'a@geheim/b',
  ])('is refused for the password %s, which is not repeated', (password) => {
    const fault = faultOfPostgresUrl(`postgres://app:${password}@db/app`);
    expect(fault).toContain('write %25 for %, %2F for /, %3F for ?, %23 for #');
    expect(fault).not.toContain('geheim');
  });

  it.each([
    '/app?sslmode=require?password=geheim',
    '/app?sslmode=require;Password=geheim',
    '/app?user=app?password=geheim',
    '/app?host=/socket?password=geheim',
    '/app?sslrootcert=/ca.pem?password=geheim',
    '/app?sslrootcert=/ca.pem?geheim',
    '/app&password=geheim',
    '/app password=geheim',
    '&password=geheim',
    '/app#password=geheim',
    '/app?password=12&geheim',
    '/app?password=12&geheim=34',
    '/app?password:geheim',
  ])('is refused if it ends in %s, which is not repeated', (end) => {
    expect(faultOfPostgresUrl(`postgres://db${end}`)).toEqual(expect.not.stringContaining('geheim'));
    expect(standardPostgresUrl(`postgres://db${end}`)).toBeUndefined();
  });

  it('does not repeat an unknown sslmode', () => {
    expect(notesOfPostgresUrl('postgres://db/app?sslmode=require?pwd=geheim')).toEqual([
      { level: 'warn', text: 'the sslmode in the Postgres URL is unknown, and is read as verify-full' },
    ]);
  });

  it('gives a line to what changes nothing, and to a word of TLS that the driver does not know', () => {
    const notes = notesOfPostgresUrl('postgres://db/app?sslmode=Require&connect_timeout=10&application_name=x');
    expect(notes.map(({ level, text }) => `${level} ${text.split(' ', 1)[0] ?? ''}`)).toEqual([
      'info connect_timeout',
      'info application_name',
      'warn the',
    ]);
    expect(notesOfPostgresUrl('postgres://db/app?sslmode=verify-full')).toEqual([]);
  });
});

it('the driver reads the parameters that are taken for known', () => {
  const require = createRequire(createRequire(import.meta.url).resolve('pg'));
  const sources = [require.resolve('pg-connection-string'), require.resolve('./connection-parameters.js')];
  const text = sources.map((path) => readFileSync(path, 'utf8')).join('\n');
  const unread = driverParameters.filter((name) => !new RegExp(`config\\.${name}\\b|val\\('${name}'`).test(text));
  expect(unread).toEqual([]);
});
