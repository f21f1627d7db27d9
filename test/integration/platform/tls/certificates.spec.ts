import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { certificateWarnings } from '../../../../src/platform/tls/certificate-warnings.js';
import { readCertificates } from '../../../../src/platform/tls/certificates.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../../../src/platform/tls/issue-certificates.js';
import { RenewedCertificates } from '../../../../src/platform/tls/renewed-certificates.js';

const dayMs = 24 * 3_600_000;
const days = (from: number, until: number) => ({
  notBefore: new Date(Date.now() + from * dayMs),
  notAfter: new Date(Date.now() + until * dayMs),
});

let folder: string;
let authority: IssuedCertificate;
let pair: IssuedCertificate;
const files = { cert: '', key: '', ca: '' };

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-certificates-'));
  authority = await makeAuthority('test', days(-1, 100));
  pair = await issueCertificate(authority, ['host-01', '127.0.0.1'], days(-1, 100));
  Object.assign(files, { cert: join(folder, 'tls.crt'), key: join(folder, 'tls.key'), ca: join(folder, 'ca.crt') });
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => rm(folder, { recursive: true, force: true }));

type Text = string | Buffer;

async function read({ cert = pair.cert, key = pair.key, ca = authority.cert }: { cert?: Text; key?: Text; ca?: Text }) {
  await Promise.all([writeFile(files.cert, cert), writeFile(files.key, key), writeFile(files.ca, ca)]);
  return readCertificates(files);
}

describe('files as they come', () => {
  it.each<[string, (text: string) => Text]>([
    ['Windows line ends', (text) => text.replaceAll('\n', '\r\n')],
    ['a byte order mark', (text) => `\ufeff${text}`],
    ['text before and behind', (text) => `Bag Attributes\n${text}\nthe end\n`],
    ['no final newline', (text) => text.trim()],
    ['indentation', (text) => text.replace(/^/gm, '    ')],
    ['spaces for newlines', (text) => text.replaceAll('\n', ' ')],
    ['escaped newlines', (text) => JSON.stringify(text)],
    ['a block that is commented out', (text) => text.replace(/^(?=.)/gm, '# ') + text],
    ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['big-endian UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['the marks of joined files', (text) => `\ufeff# old\n\ufeff# ${text.replaceAll('\n', ' ')}\n\ufeff${text}`],
  ])('are read with %s', async (_what, change) => {
    const found = await read({ cert: change(pair.cert), key: change(pair.key), ca: change(authority.cert) });
    expect(certificateWarnings(files, found, 'host-01')).toEqual([]);
    expect([found.cert, found.key, found.ca].map(String)).toEqual([pair.cert, pair.key, authority.cert]);
  });

  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  const der = (text: string): Buffer => new X509Certificate(text).raw;

  it.each<[string, () => Parameters<typeof read>[0], RegExp]>([
    [
      'a key of another type',
      () => ({ key: rsa.export({ type: 'pkcs8', format: 'pem' }) }),
      /tls\.key is not the key of/,
    ],
    [
      'an encrypted key',
      () => ({ key: rsa.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }) }),
      /tls\.key is encrypted.*openssl pkey/,
    ],
    ['a key in DER form', () => ({ key: rsa.export({ type: 'pkcs8', format: 'der' }) }), /tls\.key .*pkey -inform DER/],
    ['a certificate in DER form', () => ({ cert: der(pair.cert) }), /tls\.crt .*x509 -inform DER/],
    ['an authority in DER form', () => ({ ca: der(authority.cert) }), /ca\.crt .*x509 -inform DER/],
    ['UTF-16 without a mark', () => ({ ca: Buffer.from(authority.cert, 'utf16le') }), /ca\.crt .*save it as UTF-8/],
    [
      'a comment in Latin-1',
      () => ({ key: Buffer.from(`# clé\n${pair.key}`, 'latin1') }),
      /tls\.key .*save it as UTF-8/,
    ],
    ['an empty file', () => ({ ca: '' }), /ca\.crt is empty/],
    [
      'a damaged second authority',
      () => ({ ca: `${authority.cert}${authority.cert.replace(/\n.{20}/, '\nAAAAAAAAAAAAAAAAAAAA')}` }),
      /certificate 2 in .*ca\.crt is damaged/,
    ],
    [
      'a truncated second CA',
      () => ({ ca: authority.cert + authority.cert.slice(0, 200) }),
      /certificate 2 .*truncated/,
    ],
    ['an encoded Secret', () => ({ ca: btoa(authority.cert) }), /base64 -d/],
    ['no certificate', () => ({ cert: 'none' }), /tls\.crt has no certificate in PEM form/],
  ])('are refused with the cause and the remedy: %s', async (_what, given, message) => {
    await expect(read(given())).rejects.toThrow(message);
  });
});

describe('a certificate that can be used, and that others refuse', () => {
  it.each<[string, readonly [number, number], string, RegExp]>([
    ['its end', [-2, -1], 'host-01', /has expired/],
    ['an end that is near', [-95, 5], 'host-01', /expires soon/],
    ['a begin that is to come', [1, 100], 'host-01', /not valid before/],
    ['another name', [-1, 100], 'host-02', /is for .*host-01.*advertises host-02/],
  ])('is reported with %s', async (_what, [from, until], host, note) => {
    const issued = await issueCertificate(authority, ['host-01'], days(from, until));
    expect(certificateWarnings(files, await read(issued), host)).toEqual([expect.stringMatching(note)]);
  });

  it.each([
    [101, 'has expired'],
    [-2, 'is not valid before'],
  ])('is logged once when the clock has moved by %i days', async (moved, note) => {
    await read({});
    const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
    const certificates = await RenewedCertificates.open(files, { by: 'members', host: 'host-01' });
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + moved * dayMs);
    await certificates.reload();
    await certificates.reload();
    expect(warn.mock.calls).toEqual([[expect.stringContaining(note)]]);
    expect(certificates.warning).toContain(note);
  });

  it('is reported where its authority is not among those that members trust', async () => {
    const other = await makeAuthority('test', days(-1, 100));
    expect(certificateWarnings(files, await read({ ca: other.cert }), '127.0.0.1')).toEqual([
      expect.stringMatching(/lacks the CA that signed/),
    ]);
  });
});

describe('raftd certs', () => {
  it('makes further certificates of the authority that is there', async () => {
    const place = join(folder, 'made');
    await makeCertificates({ hosts: ['a'], folder: place });
    const before = await readFile(join(place, 'ca.crt'), 'utf8');
    await makeCertificates({ hosts: ['a', 'localhost'], folder: place });
    expect(await readFile(join(place, 'a', 'ca.crt'), 'utf8')).toBe(before);
    const { own } = await readCertificates({
      cert: join(place, 'localhost/tls.crt'),
      key: join(place, 'localhost/tls.key'),
      ca: null,
    });
    expect(own.subjectAltName).toBe('DNS:localhost, IP Address:127.0.0.1, IP Address:0:0:0:0:0:0:0:1');
  });

  it('prints a URL with brackets for an IPv6 address', async () => {
    expect(await makeCertificates({ hosts: ['::1'], folder: join(folder, 'ipv6') })).toContain(
      'https://[::1]:8091/livez',
    );
  });

  it.each<[string, readonly string[], RegExp]>([
    ['an authority without its key', ['ca.crt'], /ca\.crt exists without ca\.key/],
    ['a key without its authority', ['ca.key'], /ca\.key exists without ca\.crt/],
  ])('refuses %s', async (name, there, message) => {
    const place = join(folder, name);
    await mkdir(place);
    await Promise.all(there.map((file) => writeFile(join(place, file), 'x')));
    await expect(makeCertificates({ hosts: ['a'], folder: place })).rejects.toThrow(message);
  });

  it('refuses a folder in a folder that there is not', async () => {
    await expect(makeCertificates({ hosts: ['a'], folder: join(folder, 'no/such') })).rejects.toThrow(
      /cannot be created/,
    );
  });
});
