import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { issueCertificate } from '../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../src/platform/tls/issue-certificates.js';

const dayMs = 86_400_000;

/** From yesterday until tomorrow. */
export const valid = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + dayMs) };

/** Issues a certificate, and writes the files that `--tls-dir` reads. */
export async function writeTlsFolder(
  folder: string,
  authority: IssuedCertificate,
  names: string[],
): Promise<IssuedCertificate> {
  const issued = await issueCertificate(authority, names, valid);
  const files = { 'ca.crt': authority.cert, 'tls.crt': issued.cert, 'tls.key': issued.key };
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(folder, name), text)));
  return issued;
}
