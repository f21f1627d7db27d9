import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import Provider from 'oidc-provider';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, rootToken } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';
import { freePorts } from '../../../support/ports.js';
import { withPrefixProxy } from './prefix-proxy.js';

describeWithBrowser('signing in to the console at an OpenID Connect provider', () => {
  const server = createServer((_request, response) => response.writeHead(503).end());
  const issuerUrl = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const grants: unknown[] = [];
  let proxyPort: number;
  const proxyUrl = (): string => `http://127.0.0.1:${proxyPort}/tools/raftdb`;

  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));

  const cluster = new ConsoleCluster({
    flags: () => [`--jwt-issuers=${JSON.stringify({ sso: { url: issuerUrl(), clientId: 'console' } })}`],
  });

  beforeAll(async () => {
    // The provider comments on each of its defaults for development.
    jest.spyOn(console, 'warn').mockReturnValue();
    jest.spyOn(console, 'info').mockReturnValue();
    [proxyPort = 0] = await freePorts(1);
    const client = {
      client_id: 'console',
      redirect_uris: [`${cluster.url}/ui/`, `${proxyUrl()}/ui/`],
      grant_types: ['authorization_code', 'refresh_token'],
    };
    const provider = new Provider(issuerUrl(), {
      clients: [{ ...client, token_endpoint_auth_method: 'none' }],
      claims: { openid: ['sub', 'groups', 'serial'] },
      pkce: { required: () => true },
      clientBasedCORS: () => true,
      issueRefreshToken: () => true,
      // Without the serial, a renewal within a second would give the very token that was refused.
      findAccount: (_context, sub) => ({
        accountId: sub,
        claims: () => ({ sub, groups: [`${sub}s`], serial: randomUUID() }),
      }),
    });
    provider.on('grant.success', ({ oidc }) => grants.push(oidc.params?.grant_type));
    const handle = provider.callback();
    server.removeAllListeners('request').on('request', (request, response) => void handle(request, response));
    const body = {
      name: 'editors',
      binding: { issuer: 'sso', group: 'editors' },
      rules: [{ access: 'write', prefix: 'app/' }],
    };
    await cluster.client.request('POST', '/token', { body });
    await cluster.client.put('app/size', 1);
  });

  afterAll(() => {
    server.close().closeAllConnections();
  });

  async function goToProvider(base = cluster.url): Promise<ConsolePage> {
    const tab = await cluster.visit(`${base}/ui/#/keys?key=app/size`);
    await tab.page.context().clearCookies();
    await tab.button('Sign in with sso').waitFor();
    await tab.look('sign-in-provider');
    await tab.button('Sign in with sso').click();
    await tab.page.locator('[name=login]').waitFor();
    return tab;
  }

  async function signInAs(login: string, base?: string): Promise<ConsolePage> {
    const tab = await goToProvider(base);
    await tab.page.locator('[name=login]').fill(login);
    await tab.page.locator('[name=password]').fill('any');
    await tab.button('Sign-in').click();
    await tab.button('Continue').click();
    return tab;
  }

  it('returns to the same view, writes as the subject, renews the token and signs out', async () => {
    const tab = await signInAs('editor');
    await tab.save('2');
    await tab.sees('Saved as revision');
    expect(tab.page.url()).toBe(`${cluster.url}/ui/#/keys?key=app/size`);
    const history = await cluster.client.request('GET', '/key/app/size?history=true&limit=1');
    expect(history).toMatchObject({ changes: [{ token: 'sso:editor' }] });
    await tab.page.addInitScript('{ const { now } = Date; Date.now = () => now() + 40 * 60_000; }');
    await tab.page.reload();
    await tab.button('Sign out').click();
    await tab.sees('Sign in to raftdb');
    expect(grants).toEqual(['authorization_code', 'refresh_token']);
    expect(await tab.page.evaluate('localStorage.length + sessionStorage.length')).toBe(0);
  });

  it('stays signed in if a slow renewal replaces an expired token, and not after a revocation', async () => {
    const body = { name: 'owner', binding: { issuer: 'sso', subject: 'owner' }, rules: [{ access: 'admin' }] };
    const { id } = await cluster.client.request<{ id: string }>('POST', '/token', { body });
    const tab = await signInAs('owner');
    await tab.value.waitFor();
    const { page } = tab;
    const [check] = await Promise.all([page.waitForRequest('**/token/self'), tab.setHidden(false)]);
    const { authorization } = check.headers();
    const renewal = page.waitForRequest(`${issuerUrl()}/token`);
    const refusal = page.waitForResponse((response) => response.status() === 401);
    await page.route(`${issuerUrl()}/token`, (route) => refusal.then(() => route.continue()));
    await page.evaluate('{ const { now } = Date; Date.now = () => now() + 40 * 60_000; } undefined');
    await renewal;
    const expired = { status: 401, json: { code: 'UNAUTHENTICATED', detail: '' } };
    await page.route('**/token/self', (route) =>
      route.request().headers().authorization === authorization ? route.fulfill(expired) : route.continue(),
    );
    // The next regular check can come after the renewal's timeout.
    await tab.setHidden(false);
    await refusal;
    await tab.save('3');
    await tab.sees('Saved as revision');
    await cluster.client.request('DELETE', `/token/${id}`);
    await tab.sees('Your session has ended');
  });

  it('returns to the same view through a proxy with a path prefix, and never leaves that prefix', async () => {
    await withPrefixProxy({ nodeUrl: cluster.url, prefix: '/tools/raftdb', port: proxyPort }, async () => {
      const tab = await signInAs('editor', proxyUrl());
      await tab.save('4');
      await tab.sees('Saved as revision');
      expect(tab.page.url()).toBe(`${proxyUrl()}/ui/#/keys?key=app/size`);
      expect(await cluster.client.get('app/size')).toBe(4);
      const local = tab.requests.filter((url) => url.startsWith('http://127.0.0.1') && !url.startsWith(issuerUrl()));
      expect(local.filter((url) => !url.startsWith(proxyUrl()))).toEqual([]);
    });
  });

  it('tells an unbound user why, and still takes a pasted token', async () => {
    const tab = await signInAs('visitor');
    await tab.sees('no token is bound to its subject "visitor"');
    await tab.button('Sign in with a token').click();
    await tab.signIn(rootToken);
    await tab.button('Sign out').waitFor();
  });

  it('refuses a response to another sign-in', async () => {
    const tab = await goToProvider();
    const response = `${cluster.url}/ui/?code=other&state=other&iss=${issuerUrl()}`;
    await tab.page.goto(response);
    await tab.sees(/Signing in at sso failed.*state/);
    await tab.page.goto(response);
    await tab.sees('did not begin in this tab');
  });
});
