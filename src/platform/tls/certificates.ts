import type { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { HangListener } from '../../shared/io/file-queue.js';
import { CertificateError, certificatesIn, keyPairIn, trustAnchorsIn } from '../../shared/io/pem.js';
import { readPemFile } from './read-pem.js';

/** Paths of the files of one port. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
  /** Certificates of the authority that signed those of the other side; null: it shows none. */
  readonly ca: string | null;
}

/** A certificate with its key, and who is trusted. */
export interface Certificates {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer | null;
  /** The certificate of the node itself, the first one in `cert`. */
  readonly own: X509Certificate;
}

/** @throws CertificateError if a file cannot be used, or the files do not belong together. */
export async function readCertificates(
  { cert, key, ca }: CertificateFiles,
  onHang?: HangListener,
): Promise<Certificates> {
  const [certText, keyText, caText] = await Promise.all([
    readPemFile(cert, onHang),
    readPemFile(key, onHang),
    ca === null ? null : readPemFile(ca, onHang),
  ]);
  const pair = keyPairIn({ cert, key }, { cert: certText, key: keyText });
  const anchors = ca === null || caText === null ? null : Buffer.from(trustAnchorsIn(ca, caText));
  try {
    createSecureContext({ cert: pair.cert, key: pair.key });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CertificateError(`${cert} cannot be used for TLS (${reason}): issue a new certificate`);
  }
  return { cert: Buffer.from(pair.cert), key: Buffer.from(pair.key), ca: anchors, own: pair.own };
}

export function areSame(left: Certificates, right: Certificates): boolean {
  return (
    left.cert.equals(right.cert) &&
    left.key.equals(right.key) &&
    (left.ca ?? Buffer.alloc(0)).equals(right.ca ?? Buffer.alloc(0))
  );
}

/** Whether its time is over. */
export function isOver({ own }: Pick<Certificates, 'own'>, nowMs = Date.now()): boolean {
  return Date.parse(own.validTo) <= nowMs;
}

/** For people: the names in a certificate, and until when it is valid. */
export function describeCertificate({ own }: Pick<Certificates, 'own'>): string {
  return `${own.subjectAltName ?? 'no name'}, valid until ${own.validTo}`;
}

/** For people: how many certificates a file has. */
export function describeAuthorities(path: string, ca: Buffer): string {
  const { length } = certificatesIn(path, ca);
  return `it has ${length} certificate${length === 1 ? '' : 's'}`;
}
