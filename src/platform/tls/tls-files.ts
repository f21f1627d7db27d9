import { join } from 'node:path';
import type { Settings } from '../config/table/settings.js';
import type { CertificateFiles } from './certificates.js';
import { CertificateError } from '../../shared/io/pem.js';

type TlsSettings = Pick<
  Settings,
  'tlsDir' | 'tlsCert' | 'tlsKey' | 'tlsClientCa' | 'peerTlsCert' | 'peerTlsKey' | 'peerTlsCa'
>;

/** The files of the two ports. Null: the port has no TLS. */
export interface TlsFiles {
  readonly http: CertificateFiles | null;
  readonly peers: (CertificateFiles & { readonly ca: string }) | null;
}

/** Which files the settings name. @throws CertificateError if some are missing. */
export function tlsFiles(settings: TlsSettings): TlsFiles {
  const { tlsDir, tlsClientCa } = settings;
  const inFolder = (name: string): string | null => (tlsDir === null ? null : join(tlsDir, name));
  const http = pair('tls', settings.tlsCert, settings.tlsKey) ?? fromFolder(inFolder);
  const peers = pair('peer-tls', settings.peerTlsCert, settings.peerTlsKey) ?? fromFolder(inFolder);
  const ca = settings.peerTlsCa ?? inFolder('ca.crt');
  if (http === null && tlsClientCa !== null) {
    throw new CertificateError(
      '--tls-client-ca requires a server certificate: set --tls-dir, or --tls-cert and --tls-key',
    );
  }
  if (peers === null ? settings.peerTlsCa !== null : ca === null) {
    throw new CertificateError(
      '--peer-tls-cert, --peer-tls-key and --peer-tls-ca belong together: set all three, or --tls-dir',
    );
  }
  return { http: http && { ...http, ca: tlsClientCa }, peers: peers && ca !== null ? { ...peers, ca } : null };
}

function pair(flag: string, cert: string | null, key: string | null): { cert: string; key: string } | null {
  if (cert === null && key === null) {
    return null;
  }
  if (cert === null || key === null) {
    throw new CertificateError(`--${flag}-cert and --${flag}-key belong together: set both`);
  }
  return { cert, key };
}

function fromFolder(inFolder: (name: string) => string | null): { cert: string; key: string } | null {
  const [cert, key] = [inFolder('tls.crt'), inFolder('tls.key')];
  return cert === null || key === null ? null : { cert, key };
}
