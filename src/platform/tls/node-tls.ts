import { createSecureContext, rootCertificates } from 'node:tls';
import type { ConnectionOptions, SecureContext } from 'node:tls';
import { readMountedFile } from '../../shared/io/mounted-files.js';
import { parseAddress } from '../../shared/lib/address.js';
import type { Settings } from '../config/table/settings.js';
import type { Certificates } from './certificates.js';
import { trustAnchorsIn } from '../../shared/io/pem.js';
import { RenewedCertificates } from './renewed-certificates.js';
import { tlsFiles } from './tls-files.js';

/** The certificates of a node. Null: the port has no TLS. */
export class NodeTls {
  static readonly none = new NodeTls({ http: null, peers: null, takesPlainHttp: true });

  readonly http: RenewedCertificates | null;
  readonly peers: RenewedCertificates | null;
  /** Whether plain HTTP is spoken too. */
  readonly takesPlainHttp: boolean;
  /** Kept, since reading all public authorities takes longer than a handshake. */
  private forMembers: { readonly certificates: Certificates; readonly secureContext: SecureContext } | null = null;

  private constructor(
    { http, peers, takesPlainHttp }: Pick<NodeTls, 'http' | 'peers' | 'takesPlainHttp'>,
    private readonly extraCas: readonly string[] = [],
  ) {
    this.http = http;
    this.peers = peers;
    this.takesPlainHttp = takesPlainHttp;
  }

  /** @throws CertificateError. */
  static async open(settings: Settings): Promise<NodeTls> {
    const { http, peers } = tlsFiles(settings);
    if (http === null && peers === null) {
      return NodeTls.none;
    }
    const hostOf = (address: string): string => parseAddress(address)?.host ?? address;
    const forClients = { by: 'clients', host: hostOf(settings.haddr), isShared: http?.cert === peers?.cert } as const;
    return new NodeTls(
      {
        http: http && (await RenewedCertificates.open(http, forClients)),
        peers: peers && (await RenewedCertificates.open(peers, { by: 'members', host: hostOf(settings.raddr) })),
        takesPlainHttp: settings.tlsMode === 'accept',
      },
      peers === null ? [] : await readExtraCas(),
    );
  }

  /** How clients reach the HTTP port. */
  get scheme(): 'http' | 'https' {
    return this.http === null ? 'http' : 'https';
  }

  /**
   * For requests to the HTTP ports of other members, whose certificates can be from a public CA or one in NODE_EXTRA_CA_CERTS.
   * The name is checked. This node shows the certificate that it has for them.
   */
  get memberCertificates(): Pick<ConnectionOptions, 'secureContext'> {
    const certificates = this.peers?.current;
    if (certificates === undefined) {
      return {};
    }
    if (this.forMembers?.certificates !== certificates) {
      const { cert, key, ca } = certificates;
      const secureContext = createSecureContext({
        cert,
        key,
        ca: [...rootCertificates, ...this.extraCas, ...(ca === null ? [] : [ca])],
      });
      this.forMembers = { certificates, secureContext };
    }
    return { secureContext: this.forMembers.secureContext };
  }
}

/** Node leaves these out of `rootCertificates`, and out of every context that names its own CAs. */
async function readExtraCas(): Promise<string[]> {
  const path = process.env.NODE_EXTRA_CA_CERTS;
  try {
    return path === undefined ? [] : [trustAnchorsIn(path, await readMountedFile(path))];
  } catch {
    // Node warns about an unusable file at startup, and runs without it too.
    return [];
  }
}
