import { randomBytes } from 'node:crypto';
import { jest } from '@jest/globals';
import type { LightMyRequestResponse } from 'fastify';
import { digestOf, joinSecretFrom } from '../../../src/services/auth/credentials.js';
import type { Settings } from '../../../src/platform/config/table/settings.js';
import { encodeCommand } from '../../../src/state-machine/index.js';
import type { Command, Rule } from '../../../src/state-machine/index.js';
import { startHttp } from './http-harness.js';
import type { HttpHarness } from './http-harness.js';

export type Headers = Readonly<Record<string, string>>;

/** The ways in which a credential loses its permissions. */
export const endings = ['expired', 'revoked', 'narrowed', 'replaced root'] as const;
export type Ending = (typeof endings)[number];

const firstRootSecret = 'r'.repeat(40);
export const joinToken = `join.${joinSecretFrom(firstRootSecret)}`;

export function bearer(token: string): Headers {
  return { authorization: `Bearer ${token}` };
}

/** The HTTP side of a node that has a root token and requires tokens. */
export class TokenNode {
  root = `root.${firstRootSecret}`;
  private requests = 0;

  private constructor(readonly http: HttpHarness) {}

  static async start(settings: Partial<Settings> = {}, level?: number): Promise<TokenNode> {
    const node = new TokenNode(await startHttp({ rootTokenFile: firstRootSecret, ...settings }, { level }));
    await node.apply({ kind: 'rights', step: 'root', digest: digestOf(firstRootSecret), replaces: false });
    return node;
  }

  /** Each request has an address of its own, so that wrong tokens are not throttled. */
  async send(method: string, url: string, headers: Headers, body?: unknown): Promise<LightMyRequestResponse> {
    this.requests += 1;
    const remoteAddress = `127.1.${this.requests >> 8}.${this.requests & 255}`;
    return this.http.app.inject({
      method: method as 'GET',
      url,
      headers,
      remoteAddress,
      payload: JSON.stringify(body),
    });
  }

  /** Applies a command as if the root token had sent it to another node. */
  async apply(command: Command): Promise<void> {
    const data = encodeCommand({ idempotency: null, command, actor: { tokenId: 'root', tokenName: 'root' } });
    await this.http.raft.propose(data, { timeoutMs: 1000 });
  }

  require(required: boolean): Promise<void> {
    return this.apply({ kind: 'rights', step: 'require', required });
  }

  async createToken(rule: Rule = { access: 'admin' }): Promise<string> {
    const created = await this.send('POST', '/token', bearer(this.root), { name: 'app', ttl: '1h', rules: [rule] });
    return created.json<{ token: string }>().token;
  }

  /** Binds a token to the issuer `sso`, by default for an admin. @returns Its id. */
  async bind(to: object, more = {}): Promise<string> {
    const body = { name: 'bound', rules: [{ access: 'admin' }], binding: { issuer: 'sso', ...to }, ...more };
    return (await this.send('POST', '/token', bearer(this.root), body)).json<{ id: string }>().id;
  }

  /** A token with all permissions that can end in this way. */
  async tokenFor(ending: Ending): Promise<string> {
    return ending === 'replaced root' ? this.root : this.createToken();
  }

  /** The value of the session cookie for a token. */
  async session(token: string): Promise<string> {
    const [cookie] = (await this.send('POST', '/session', bearer(token))).cookies;
    if (cookie === undefined) {
      throw new Error('POST /session set no cookie');
    }
    return cookie.value;
  }

  /** Expiry advances `Date.now` until the test restores its mocks. */
  async end(token: string, ending: Ending): Promise<void> {
    const [id = ''] = token.split('.');
    switch (ending) {
      case 'expired': {
        const laterMs = Date.now() + 3_600_000;
        jest.spyOn(Date, 'now').mockReturnValue(laterMs);
        return;
      }
      case 'revoked':
        return this.apply({ kind: 'rights', step: 'remove', id });
      case 'narrowed':
        return this.apply({ kind: 'rights', step: 'change', id, rules: [{ access: 'write', prefix: 'elsewhere/' }] });
      case 'replaced root': {
        const secret = randomBytes(32).toString('hex');
        this.root = `root.${secret}`;
        return this.apply({ kind: 'rights', step: 'root', digest: digestOf(secret), replaces: true });
      }
    }
  }
}
