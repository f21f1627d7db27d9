import type { X509Certificate } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { Metrics } from '../metrics/metrics.js';
import { issuersOf } from './certificate-warnings.js';
import type { Certificates } from './certificates.js';
import { NodeTls } from './node-tls.js';
import { certificatesIn } from '../../shared/io/pem.js';
import type { PemCertificate } from '../../shared/io/pem.js';

/** Publishes the validity of the certificates in use, which after a failed reload are not those in the files. */
@Injectable()
export class CertificateMetrics {
  constructor(
    private readonly metrics: Metrics,
    private readonly tls: NodeTls,
  ) {
    this.update();
    for (const port of [tls.http, tls.peers]) {
      port?.onRenewed(() => {
        this.update();
      });
    }
  }

  private update(): void {
    const [http, peer] = [this.tls.http?.current, this.tls.peers?.current];
    const trusted = parsed(peer?.ca ?? null);
    if (http !== undefined) {
      this.publish('http', {
        leaf: [http.own],
        ca: chainOf(http, trusted),
        client_ca: withoutRenewed(parsed(http.ca)),
      });
    }
    if (peer !== undefined) {
      this.publish('peer', { leaf: [peer.own], ca: chainOf(peer, trusted) });
    }
  }

  /** One series per kind, for the certificate that expires first. */
  private publish(port: string, kinds: Readonly<Record<string, readonly X509Certificate[]>>): void {
    const { certificateExpiry, certificateLifetime } = this.metrics;
    for (const [kind, certificates] of Object.entries(kinds)) {
      const [first] = byExpiry(certificates);
      if (first === undefined) {
        certificateExpiry.remove({ port, kind });
        certificateLifetime.remove({ port, kind });
      } else {
        certificateExpiry.set({ port, kind }, Date.parse(first.validTo) / 1000);
        certificateLifetime.set({ port, kind }, (Date.parse(first.validTo) - Date.parse(first.validFrom)) / 1000);
      }
    }
  }
}

function parsed(pem: Buffer | null): readonly PemCertificate[] {
  return pem === null ? [] : certificatesIn('a loaded file', pem);
}

/** The CAs that a certificate depends on. Like OpenSSL, it prefers trusted issuers to those that are sent along. */
function chainOf({ own, cert }: Certificates, trusted: readonly PemCertificate[]): X509Certificate[] {
  const sent = parsed(cert);
  const chain = new Set([own]);
  // The loop also visits what it adds.
  for (const link of chain) {
    chain.add(byExpiry(issuersOf(link, trusted)).at(-1) ?? byExpiry(issuersOf(link, sent)).at(-1) ?? link);
  }
  return [...chain].slice(1);
}

/** Clients may depend on any CA of the bundle, unless it has a later certificate for the same key. */
function withoutRenewed(bundle: readonly PemCertificate[]): X509Certificate[] {
  return byExpiry(bundle.map(({ certificate }) => certificate)).filter(
    (ca, place, all) =>
      !all.slice(place + 1).some((later) => later.subject === ca.subject && later.publicKey.equals(ca.publicKey)),
  );
}

function byExpiry(certificates: readonly X509Certificate[]): X509Certificate[] {
  return certificates.toSorted((left, right) => Date.parse(left.validTo) - Date.parse(right.validTo));
}
