import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const encoded = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');

export const inSeconds = (seconds: number): number => Date.now() / 1000 + seconds;

export function newKey(): { readonly jwk: { readonly kid: string }; readonly privateKey: KeyObject } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return { jwk: { ...publicKey.export({ format: 'jwk' }), kid: randomUUID() }, privateKey };
}

/** An issuer on the loopback interface. It signs without the library that verifies. */
export class TestIssuer {
  key = newKey();
  /** Published beside {@link key}. */
  otherKeys: object[] = [];
  /** Replaces members of the discovery document. */
  metadata = {};
  isDown = false;
  /** The path of each request, and its credentials. */
  readonly requests: string[] = [];
  url = '';
  private readonly server = createServer(({ url = '', headers }, response) => {
    this.requests.push(`${url} ${headers.authorization ?? ''}`.trim());
    const discovery = { issuer: this.url, jwks_uri: `${this.url}/keys`, ...this.metadata };
    const body = url.includes('.well-known') ? discovery : { keys: [...this.otherKeys, this.key.jwk] };
    response.writeHead(this.isDown ? 503 : 200).end(JSON.stringify(body));
  });

  static async start(): Promise<TestIssuer> {
    const issuer = new TestIssuer();
    await once(issuer.server.listen(0, '127.0.0.1'), 'listening');
    issuer.url = `http://127.0.0.1:${(issuer.server.address() as AddressInfo).port}`;
    return issuer;
  }

  /** The value of `--jwt-issuers`, with the name `sso`. */
  setting(more = {}): string {
    return JSON.stringify({ sso: { url: this.url, audience: 'raftdb', ...more } });
  }

  jwt(claims = {}, { header = {}, key = this.key } = {}): string {
    const payload = { iss: this.url, aud: 'raftdb', sub: 'app', exp: inSeconds(7200), ...claims };
    const signed = `${encoded({ alg: 'ES256', kid: key.jwk.kid, ...header })}.${encoded(payload)}`;
    const signature = sign('sha256', Buffer.from(signed), { key: key.privateKey, dsaEncoding: 'ieee-p1363' });
    return `${signed}.${signature.toString('base64url')}`;
  }

  async stop(): Promise<void> {
    await once(this.server.close(), 'close');
  }
}
