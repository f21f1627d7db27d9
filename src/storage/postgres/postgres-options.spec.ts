import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { temporaryFolder } from '../../../test/support/temporary-folder.js';
import { loadTlsFiles } from './load-tls-files.js';
import { postgresPlainOptions } from './postgres-options.js';

/** The URL as the driver gets it. */
async function urlFor(url: string, password: string | null = null): Promise<string> {
  const options = { kind: 'postgres', url, password, schema: 's', timeoutMs: 1000, acceptsWeak: false } as const;
  return String(Reflect.get(await postgresPlainOptions(options), 'url'));
}

it('a password goes into the URL, encoded', async () => {
  expect(new URL(await urlFor('postgres://app@db/app', 'a&b%')).searchParams.get('password')).toBe('a&b%');
});

it('sessions keep the name by which the next process finds them', async () => {
  expect(await urlFor('postgres://db/app?application_name=mine&sslmode=disable')).toBe(
    'postgres://db/app?sslmode=disable',
  );
});

it.each([
  ['require', 'verify-full'],
  ['verify-ca', 'verify-full'],
  ['disable', 'disable'],
  ['no-verify', 'no-verify'],
  ['require&uselibpqcompat=true', 'require&uselibpqcompat=true'],
])('sslmode=%s is %s to the driver', async (mode, expected) => {
  expect(await urlFor(`postgres://db/app?sslmode=${mode}`)).toBe(`postgres://db/app?sslmode=${expected}`);
});

it.each([
  ['postgres://db/app', {}, 'verify-full'],
  ['postgres://10.0.0.7/app', {}, 'verify-full'],
  ['postgres://localhost.example.com/app', {}, 'verify-full'],
  ['postgres://localhost/app?host=db', {}, 'verify-full'],
  ['postgres://db/app?uselibpqcompat=true', {}, 'verify-full'],
  ['postgres:///app', { PGHOST: 'db' }, 'verify-full'],
  ['postgres://db/app', { PGSSLMODE: 'disable' }, null],
  ['postgres://db/app?ssl=0', {}, null],
  ['postgres://LocalHost/app', {}, null],
  ['postgres://127.0.0.2/app', {}, null],
  ['postgres://[::1]/app', {}, null],
  ['postgres://%2Fvar%2Frun/app', {}, null],
  ['postgres://db/app?host=/var/run', {}, null],
  ['postgres:///app', {}, null],
])('%s with the variables %j gets the sslmode %s', async (url, variables, expected) => {
  const environment = jest.replaceProperty(process, 'env', variables);
  const driverUrl = await urlFor(url).finally(() => {
    environment.restore();
  });
  expect(new URL(driverUrl).searchParams.get('sslmode')).toBe(expected);
});

it('a certificate that is being replaced is waited for', async () => {
  await expect(urlFor('postgres://db/app?sslrootcert=missing.pem')).rejects.toMatchObject({
    code: 'DISCONNECTED',
    isOutage: true,
    message: expect.stringContaining('missing.pem'),
  });
});

it('a TLS file is decoded as other PEM files are', async () => {
  const file = join(temporaryFolder(), 'ca.crt');
  const url = `postgres://db/app?sslrootcert=${encodeURIComponent(file)}`;
  writeFileSync(file, '\ufeffPEM', 'utf16le');
  expect((await loadTlsFiles(url)).ssl).toEqual({ ca: 'PEM' });
  writeFileSync(file, 'PEM', 'utf16le');
  await expect(loadTlsFiles(url)).rejects.toThrow(/ca\.crt.*save it as UTF-8/);
});

/** The TLS settings that the driver derives, without connecting. */
async function tlsOf(config: Promise<{ readonly url: string }>): Promise<unknown> {
  try {
    const { url, ...options } = await config;
    const client = new pg.Client({ connectionString: url, ...options });
    const { ssl, sslnegotiation } = Reflect.get(client, 'connectionParameters') as {
      ssl: Record<string, unknown> | false;
      sslnegotiation: unknown;
    };
    return [sslnegotiation, ssl && { ...ssl, key: ssl.key, checkServerIdentity: typeof ssl.checkServerIdentity }];
  } catch {
    return 'refused';
  }
}

it.each(['sslrootcert', 'sslcert', 'sslkey'])(
  'the driver does not read %s itself, and verifies as if it had',
  async (name) => {
    const file = `postgres://db/app?${name}=${encodeURIComponent(fileURLToPath(import.meta.url))}`;
    expect(await urlFor(file)).toBe('postgres://db/app');
    const modes = ['disable', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify', 'other'];
    for (const mode of ['', '&ssl=0', '&ssl=no-verify', ...modes.map((each) => `&sslmode=${each}`)]) {
      for (const more of ['', '&uselibpqcompat=true', '&sslnegotiation=direct']) {
        const url = file + mode + more;
        expect([url, await tlsOf(loadTlsFiles(url))]).toEqual([url, await tlsOf(Promise.resolve({ url }))]);
      }
    }
  },
);
