import { once } from 'node:events';
import { connect } from 'node:net';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import type { TlsOptions } from 'node:tls';
import { inSeconds, TestIssuer } from '../../../support/http/test-issuer.js';
import type { Network } from '../network/network.js';
import { replaceFile } from './replace-file.js';

export const jwtSeconds = 30;

/** The link on which all nodes reach the issuer. */
export const issuerLink = ['nodes', 'issuer'] as const;

export interface Issuer {
  readonly signer: TestIssuer;
  stop(): Promise<void>;
}

/** Serves an issuer over HTTPS, and keeps a fresh JWT in `jwtFile`, even while the nodes cannot reach the issuer. */
export async function startIssuer(
  network: Network,
  { host, certificate, jwtFile }: { readonly host: string; readonly certificate: TlsOptions; readonly jwtFile: string },
): Promise<Issuer> {
  const signer = await TestIssuer.start();
  const plainPort = Number(new URL(signer.url).port);
  const server = createServer(certificate, (socket) => {
    pipeline(socket, connect(plainPort, '127.0.0.1'), socket, () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  signer.url = `https://${host}:${await network.clientPort(...issuerLink, (server.address() as AddressInfo).port)}`;
  const issue = (): void => {
    const now = Math.floor(inSeconds(0));
    replaceFile(jwtFile, signer.jwt({ iat: now, nbf: now, exp: now + jwtSeconds }));
  };
  issue();
  const timer = setInterval(issue, (jwtSeconds * 1000) / 3);
  return {
    signer,
    stop: () => {
      clearInterval(timer);
      server.close();
      return signer.stop();
    },
  };
}
