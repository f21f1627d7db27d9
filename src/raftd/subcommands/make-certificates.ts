import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatAddress } from '../../shared/lib/address.js';
import { readCertificates } from '../../platform/tls/certificates.js';
import { CertificateError } from '../../platform/tls/read-pem.js';
import { exitCodeOf } from '../exit-codes.js';
import type { CertificatesRequest } from '../../platform/config/reading/offline-commands.js';
import { issueCertificate, makeAuthority } from '../../platform/tls/issue-certificates.js';
import type { IssuedCertificate, Validity } from '../../platform/tls/issue-certificates.js';

const dayMs = 24 * 3_600_000;
export const authorityDays = 10 * 365;
const certificateDays = 365;

/** Clocks of machines differ: a certificate is valid from this long ago, in milliseconds. */
const earlierMs = 3_600_000;

/** Names by which programs on the machine of a node reach it. */
const ownNames = ['localhost', '127.0.0.1', '::1'];

/** Makes them, and tells the operator what to do with them, or why it failed. */
export async function runMakeCertificates(request: CertificatesRequest): Promise<void> {
  try {
    process.stdout.write(await makeCertificates(request));
  } catch (error) {
    const { exitCode, line } = exitCodeOf(error);
    process.stderr.write(`raftd: ${line}\n`);
    process.exitCode = exitCode;
  }
}

/**
 * Makes a folder for each host with what `--tls-dir` reads. An authority that is there from an earlier time signs them, so that the
 * new certificates are trusted by whoever trusts the old ones.
 *
 * @returns What to tell the operator.
 */
export async function makeCertificates({ hosts, folder }: CertificatesRequest): Promise<string> {
  if (!existsSync(folder)) {
    // Not with all folders above it: a typing error would make a new place, and /proc would keep Node busy for ever.
    await mkdir(folder).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new CertificateError(`${folder} cannot be created (${reason}): create its parent directory`);
    });
  }
  const authority = await readOrMakeAuthority(folder);
  for (const host of hosts) {
    const place = join(folder, host);
    const { cert, key } = await issueCertificate(
      authority,
      [...new Set([host, ...ownNames])],
      validFor(certificateDays),
    );
    await mkdir(place, { recursive: true, mode: 0o700 });
    await writeFile(join(place, 'tls.key'), key, { mode: 0o600 });
    await writeFile(join(place, 'tls.crt'), cert);
    await writeFile(join(place, 'ca.crt'), authority.cert);
  }
  const [first = ''] = hosts;
  return [
    `Each folder in ${folder} has the certificate of one host, for ${certificateDays} days. Copy it to that host, and start the node with`,
    `  raftd --tls-dir ${join(folder, first)} ...`,
    `Clients verify the nodes with ${join(folder, 'ca.crt')}:`,
    `  curl --cacert ${join(folder, 'ca.crt')} https://${formatAddress({ host: first, port: 8091 })}/livez`,
    `Keep ${join(folder, 'ca.key')} off the nodes: anyone who has it can join the cluster.`,
    '',
  ].join('\n');
}

async function readOrMakeAuthority(folder: string): Promise<IssuedCertificate> {
  const [certPath, keyPath] = [join(folder, 'ca.crt'), join(folder, 'ca.key')];
  const [hasCert, hasKey] = [existsSync(certPath), existsSync(keyPath)];
  if (hasCert && hasKey) {
    const { cert, key } = await readCertificates({ cert: certPath, key: keyPath, ca: null });
    return { cert: cert.toString('utf8'), key: key.toString('utf8') };
  }
  if (hasCert || hasKey) {
    const [there, missing] = hasCert ? [certPath, 'ca.key'] : [keyPath, 'ca.crt'];
    throw new CertificateError(
      `${there} exists without ${missing}: restore that file, or use a new directory to create a new CA`,
    );
  }
  const made = await makeAuthority('raftdb', validFor(authorityDays));
  await writeFile(certPath, made.cert, { flag: 'wx' });
  await writeFile(keyPath, made.key, { flag: 'wx', mode: 0o600 });
  return made;
}

export function validFor(days: number): Validity {
  const now = Date.now();
  return { notBefore: new Date(now - earlierMs), notAfter: new Date(now + days * dayMs) };
}
