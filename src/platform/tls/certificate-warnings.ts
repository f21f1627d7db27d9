import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { isOver } from './certificates.js';
import type { CertificateFiles, Certificates } from './certificates.js';
import { allowsUsage, certificatesIn, tlsUsages } from '../../shared/io/pem.js';
import type { PemCertificate } from '../../shared/io/pem.js';

/**
 * How long before a certificate expires the warnings start, in milliseconds; at most a tenth of its validity period.
 */
const reminderMsMax = 14 * 24 * 3_600_000;

/**
 * Warnings about certificates that load, but that clients or members will reject: validity period, host name and CA.
 *
 * @param host - The advertised host name.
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
  ].filter((warning) => warning !== null);
}

/** A warning if the certificate is not currently valid or expires soon; otherwise null. */
export function expiryWarning(files: CertificateFiles, certificates: Certificates): string | null {
  const { validFrom, validTo } = certificates.own;
  const reminderMs = Math.min(reminderMsMax, (Date.parse(validTo) - Date.parse(validFrom)) / 10);
  const expiresSoon = isOver(certificates, Date.now() + reminderMs);
  return (
    validityWarning(files, certificates) ?? (expiresSoon ? `${files.cert} expires soon (${validTo}): renew it` : null)
  );
}

/** A warning if the certificate is expired or not yet valid by this machine's clock; otherwise null. */
export function validityWarning({ cert }: CertificateFiles, { own }: Certificates): string | null {
  if (isOver({ own })) {
    return `${cert} has expired (${own.validTo}): clients and members will reject it. Renew it, unless the clock of the node is wrong`;
  }
  return Date.parse(own.validFrom) > Date.now()
    ? `${cert} is not valid before ${own.validFrom}, or the clock of the node is wrong: clients and members will reject it`
    : null;
}

/**
 * A warning that names the extended key usages that the certificate lacks; null if none. Members use the same
 * certificate to accept and to open connections.
 */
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

/** A warning if the chain does not lead to an unexpired CA in the CA file. Null if it does, or there is no CA file. */
function chainWarning(files: CertificateFiles, { cert, ca, own }: Certificates): string | null {
  if (ca === null || files.ca === null) {
    return null;
  }
  const chain = new Set([own]);
  const sent = certificatesIn(files.cert, cert);
  const trusted = certificatesIn(files.ca, ca);
  const anchors: X509Certificate[] = [];
  // Iterating a Set also visits the elements that the loop adds.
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
