/** Reads PEM as people store it, for the node and for the client. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { decodeFileText, encodingFault } from './file-text.js';

/** Certificates or settings for them that cannot be used, with the reason and the remedy. */
export class CertificateError extends Error {
  override readonly name = 'CertificateError';
}

export interface PemCertificate {
  readonly certificate: X509Certificate;
  /** In the layout that OpenSSL requires. It skips other layouts without an error. */
  readonly pem: string;
}

type Content = string | Uint8Array;

/** First byte of anything in DER format, PKCS #12 included. */
const derSequence = 0x30;

/** Extended key usages (RFC 5280 §4.2.1.12): their object identifiers, dotted and in DER. */
export const tlsUsages = {
  serverAuth: { id: '1.3.6.1.5.5.7.3.1', der: '06082b06010505070301' },
  clientAuth: { id: '1.3.6.1.5.5.7.3.2', der: '06082b06010505070302' },
} as const;

/** Without the extension, every usage is allowed. */
export function allowsUsage(certificate: X509Certificate, { id }: { readonly id: string }): boolean {
  return (certificate.keyUsage as readonly string[] | undefined)?.includes(id) ?? true;
}

/** The certificates in their order, at least one. @param name - The file or option, for messages. @throws CertificateError. */
export function certificatesIn(name: string, content: Content): readonly PemCertificate[] {
  const blocks = blocksIn(content, 'CERTIFICATE');
  if (blocks.length === 0) {
    throw new CertificateError(`${name} has no certificate in PEM format: ${remedy('x509', content)}`);
  }
  return blocks.map((pem, index) => {
    try {
      return { certificate: new X509Certificate(pem), pem };
    } catch (cause) {
      throw new CertificateError(`certificate ${index + 1} in ${name} is damaged or truncated: copy the file again`, {
        cause,
      });
    }
  });
}

/**
 * The CA certificates as the `ca` option of Node takes them.
 *
 * OpenSSL ends a chain only at a root or at a certificate that is marked as trusted, and `tls.Server` does not pass on
 * `allowPartialTrustChain`. So an intermediate CA without its issuer gets that mark. Its root and its siblings stay untrusted.
 *
 * @throws CertificateError.
 */
export function trustAnchorsIn(name: string, content: Content): string {
  const all = certificatesIn(name, content);
  const anchors = all.map(({ certificate, pem }) => {
    const needsMark =
      certificate.ca &&
      !pem.startsWith('-----BEGIN TRUSTED') &&
      !all.some((issuer) => certificate.checkIssued(issuer.certificate));
    return needsMark ? markTrusted({ certificate, pem }) : pem;
  });
  return anchors.join('');
}

/** As `openssl x509 -addtrust` does. The mark overrides the CA's extended key usage, so it names only what that allows. */
function markTrusted({ certificate, pem }: PemCertificate): string {
  const allowed = Object.values(tlsUsages).filter((usage) => allowsUsage(certificate, usage));
  if (allowed.length === 0) {
    return pem;
  }
  const usages = Buffer.from(allowed.map(({ der }) => der).join(''), 'hex');
  const header = Buffer.of(derSequence, usages.length + 2, derSequence, usages.length);
  return formatBlock('TRUSTED CERTIFICATE', Buffer.concat([certificate.raw, header, usages]).toString('base64'));
}

/** A key and its chain, which begins with the key's certificate `own` whatever the order was. @throws CertificateError. */
export function keyPairIn(
  names: { readonly cert: string; readonly key: string },
  contents: { readonly cert: Content; readonly key: Content },
): { readonly cert: string; readonly key: string; readonly own: X509Certificate } {
  const chain = certificatesIn(names.cert, contents.cert);
  const key = keyIn(names.key, contents.key);
  // OpenSSL itself compares only keys of the same type.
  const own = chain.find(({ certificate }) => certificate.checkPrivateKey(createPrivateKey(key)));
  if (own === undefined) {
    throw new CertificateError(`${names.key} is not the key of ${names.cert}: use a matching certificate and key`);
  }
  const cert = [own, ...chain.filter((other) => other !== own)].map(({ pem }) => pem).join('');
  return { cert, key, own: own.certificate };
}

function keyIn(name: string, content: Content): string {
  if (/BEGIN ENCRYPTED|4,ENCRYPTED/.test(decode(content) ?? '')) {
    throw new CertificateError(
      `the key in ${name} is encrypted: remove the passphrase with openssl pkey -in FILE -out NEW.key`,
    );
  }
  const [pem] = blocksIn(content, 'PRIVATE KEY');
  if (pem === undefined) {
    throw new CertificateError(`${name} has no private key in PEM format: ${remedy('pkey', content)}`);
  }
  try {
    createPrivateKey(pem);
    return pem;
  } catch (cause) {
    throw new CertificateError(`the key in ${name} is damaged or not a TLS key: copy the file again`, { cause });
  }
}

/** Accepts any white space, and `\n` as variables and JSON have it. A block that is commented out does not count. */
function blocksIn(content: Content, kind: 'CERTIFICATE' | 'PRIVATE KEY'): string[] {
  const text = (decode(content) ?? '')
    .replace(/^[ \t]*#.*/gm, '')
    .replace(/\\[rn]/g, '\n')
    .replace(/\s+/g, ' ');
  const blocks = text.matchAll(new RegExp(`-----BEGIN ((?:\\w+ )?${kind})-----([^-]*)`, 'g'));
  return [...blocks].map(([, label = '', body = '']) => formatBlock(label, body.replaceAll(' ', '')));
}

function formatBlock(label: string, base64: string): string {
  return `-----BEGIN ${label}-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;
}

/** Null if the content is not text. Joined files have a byte order mark at the start of each part. */
function decode(content: Content): string | null {
  return decodeFileText(Buffer.from(content))?.replaceAll('\ufeff', '') ?? null;
}

function remedy(command: 'x509' | 'pkey', content: Content): string {
  if (Buffer.from(content)[0] === derSequence) {
    return `convert DER with openssl ${command} -inform DER -in FILE -out NEW.pem, or PKCS #12 with openssl pkcs12 -nodes -in FILE -out NEW.pem`;
  }
  const text = decode(content);
  if (text === null) {
    return `it ${encodingFault}`;
  }
  if (text.includes('BEGIN PKCS7')) {
    return 'convert PKCS #7 with openssl pkcs7 -print_certs -in FILE -out NEW.pem';
  }
  if (text.startsWith('LS0tLS1CRUdJTi')) {
    return 'it is encoded as in a Kubernetes Secret; decode it with base64 -d';
  }
  return `its content must include -----BEGIN ${command === 'x509' ? 'CERTIFICATE' : 'PRIVATE KEY'}-----`;
}
