import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { isOver } from './certificates.js';
import type { CertificateFiles, Certificates } from './certificates.js';
import { allowsUsage, certificatesIn, tlsUsages } from './pem.js';
import type { PemCertificate } from './pem.js';

/** An operator is reminded this long before the end of a certificate, or in the last tenth of its time if that is shorter. In milliseconds. */
const reminderMsMax = 14 * 24 * 3_600_000;

/**
 * What others will not accept about certificates that can be used: their time, a name, the authority.
 *
 * @param host - The host name that others dial.
 */
export function certificateWarnings(
  files: CertificateFiles,
  certificates: Certificates,
  host: string,
): readonly string[] {
  const { own } = certificates;
  return [
    expiryWarning(files, certificates),
    isFor(own, host)
      ? null
      : `${files.cert} is for ${own.subjectAltName ?? 'no name'}, but this node advertises ${host}: issue a certificate with that name`,
    chainWarning(files, certificates),
  ].filter((note) => note !== null);
}

/** That a certificate is not valid now, or expires soon; null: it lasts. */
export function expiryWarning(files: CertificateFiles, certificates: Certificates): string | null {
  const { validFrom, validTo } = certificates.own;
  const reminderMs = Math.min(reminderMsMax, (Date.parse(validTo) - Date.parse(validFrom)) / 10);
  const expiresSoon = isOver(certificates, Date.now() + reminderMs);
  return (
    validityWarning(files, certificates) ?? (expiresSoon ? `${files.cert} expires soon (${validTo}): renew it` : null)
  );
}

/** That a certificate is not valid by the clock of this machine; null: it is. */
export function validityWarning({ cert }: CertificateFiles, { own }: Certificates): string | null {
  if (isOver({ own })) {
    return `${cert} has expired (${own.validTo}): clients and members will reject it. Renew it, unless the clock of the node is wrong`;
  }
  return Date.parse(own.validFrom) > Date.now()
    ? `${cert} is not valid before ${own.validFrom}, or the clock of the node is wrong: clients and members will reject it`
    : null;
}

/** Names the extended key usages that a certificate lacks. Members both accept and open connections with theirs. */
export function usageWarning(
  { cert }: CertificateFiles,
  { own }: Certificates,
  by: 'clients' | 'members',
): string | null {
  const needed = by === 'members' ? (['serverAuth', 'clientAuth'] as const) : (['serverAuth'] as const);
  const missing = needed.filter((usage) => !allowsUsage(own, tlsUsages[usage]));
  return missing.length === 0
    ? null
    : `${cert} lacks the extended key usage ${missing.join(' and ')}, so ${by} will reject it: issue a certificate with ${needed.join(' and ')}`;
}

function isFor(own: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? own.checkHost(host) : own.checkIP(host)) !== undefined;
}

/** Whether the chain leads to a valid CA of the CA file. */
function chainWarning(files: CertificateFiles, { cert, ca, own }: Certificates): string | null {
  if (ca === null || files.ca === null) {
    return null;
  }
  const chain = new Set([own]);
  const sent = certificatesIn(files.cert, cert);
  const trusted = certificatesIn(files.ca, ca);
  const anchors: X509Certificate[] = [];
  // The loop also visits what it adds.
  for (const link of chain) {
    issuersOf(link, sent).forEach((issuer) => chain.add(issuer));
    anchors.push(...issuersOf(link, trusted));
  }
  if (anchors.length === 0) {
    return `${files.ca} lacks the CA that signed ${files.cert}, so members with the same file will reject this node: add that CA, or append the missing intermediate certificate to ${files.cert}`;
  }
  return anchors.every((anchor) => isOver({ own: anchor }))
    ? `the CA in ${files.ca} that signed ${files.cert} has expired: replace it`
    : null;
}

export function issuersOf(subject: X509Certificate, candidates: readonly PemCertificate[]): X509Certificate[] {
  return candidates
    .map(({ certificate }) => certificate)
    .filter((issuer) => subject.checkIssued(issuer) && subject.verify(issuer.publicKey));
}
