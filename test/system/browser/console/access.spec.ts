import { expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { WebSite } from '../../../support/browser/web-site.js';
import { ConsoleCluster, insecureHost, rootToken } from '../../../support/browser/console-cluster.js';
import { withPrefixProxy } from './prefix-proxy.js';

describeWithBrowser('access to the web console', () => {
  const cluster = new ConsoleCluster();

  it('keeps the token for the tab alone', async () => {
    const tab = await cluster.visit();
    await tab.signIn('root.wrong');
    await tab.sees('The token was not accepted');
    await tab.audit('sign-in');
    await tab.signIn(` Bearer ${rootToken} `);
    await tab.hasHealth('Healthy');
    await tab.page.reload();
    await tab.hasHealth('Healthy');
    expect(await tab.page.context().cookies()).toEqual([]);
    await (await cluster.visit()).sees('Sign in to raftdb');
    await tab.button('Sign out').click();
    await tab.sees('Sign in to raftdb');
    expect(await tab.page.evaluate('localStorage.length + sessionStorage.length')).toBe(0);
  });

  it('gives a token for one prefix a working view, without a refused request', async () => {
    await cluster.client.putMany({ 'team/shop/cart': 1, 'team/other': 2, rates: 3 });
    const { token } = await cluster.createToken('shop', [
      { prefix: 'team/shop/', access: 'write' },
      { key: 'rates', access: 'read' },
    ]);
    const tab = await cluster.visit();
    const statuses = new Set<number>();
    tab.page.on('response', (response) => statuses.add(response.status()));
    await tab.signIn(token);
    await tab.entry('cart').click();
    expect(await tab.page.getByRole('treeitem').allTextContents()).toEqual(['team/shop/', 'cart', 'rates']);
    await tab.save('5');
    await tab.sees('Saved as revision');
    await tab.entry('rates').click();
    await tab.sees('can only read this key');
    await tab.look('prefix-token');
    await tab.follow('Locks');
    await tab.sees('No locks are held');
    await tab.follow('Tokens');
    await tab.row('team/shop/').waitFor();
    expect(statuses).not.toContain(403);
  });

  it('keeps an unsaved edit for its owner when the token is revoked or expires', async () => {
    await cluster.client.put('app/draft', 1);
    const rules = [{ prefix: 'app/', access: 'write' }] as const;
    const { id, token } = await cluster.createToken('brief', rules);
    const tab = await cluster.open('keys?key=app/draft', token);
    await tab.value.fill('"unsaved"');
    await cluster.client.request('DELETE', `/token/${id}`);
    await tab.sees('Your session has ended');
    await tab.signIn((await cluster.createToken('brief', rules)).token);
    await tab.dialog.waitFor({ state: 'detached' });
    // Signing in with a short-lived token would race against its expiry, so it takes over afterwards.
    const authorization = `Bearer ${(await cluster.createToken('brief', rules, '1s')).token}`;
    await tab.page.route('**', (route) => route.continue({ headers: { ...route.request().headers(), authorization } }));
    await tab.sees('Your session has ended');
    await tab.audit('token-expired');
    await tab.page.unrouteAll({ behavior: 'wait' });
    await tab.signIn((await cluster.createToken('brief', rules)).token);
    await tab.follow('Locks');
    await tab.page.goBack();
    await tab.save();
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('app/draft')).toBe('unsaved');
  });

  it('needs no token while the cluster requires none', async () => {
    await cluster.client.request('PUT', '/rights', { body: { required: false } });
    const tab = await cluster.visit(`${cluster.url}/ui/#/tokens`);
    await tab.hasHealth('Healthy');
    await tab.sees('Sign in as an admin');
    await tab.sees('No token is required');
    await cluster.client.request('PUT', '/rights', { body: { required: true } });
    await tab.sees('Your session has ended');
  });

  it('warns of an open cluster whoever is signed in', async () => {
    const { token } = await cluster.createToken('reader', [{ prefix: 'app/', access: 'read' }]);
    const tab = await cluster.open('keys', token);
    const admin = await cluster.open('keys');
    await cluster.client.request('PUT', '/rights', { body: { required: false } });
    await tab.page.reload();
    await tab.sees('No token is required');
    await tab.auditEverywhere('open-cluster');
    await admin.sees('No token is required');
    await cluster.client.request('PUT', '/rights', { body: { required: true } });
    await admin.page.getByText('No token is required').waitFor({ state: 'detached' });
  });

  it('accepts the content of the root token file', async () => {
    const tab = await cluster.visit();
    await tab.signIn(rootToken.replace('root.', ''));
    await tab.hasHealth('Healthy');
  });

  it('creates and revokes a token through one proxy port, under a path prefix, on plain HTTP', async () => {
    await withPrefixProxy({ nodeUrl: cluster.url, prefix: '/tools/raftdb' }, async (port) => {
      const base = `http://${insecureHost}:${port}/tools/raftdb`;
      const tab = await cluster.visit(`${base}/ui`);
      await tab.sees('not encrypted');
      await tab.signIn(rootToken);
      await tab.sees('Writes per second');
      const bytes = await tab.page.evaluate<number>(
        'performance.getEntries().reduce((sum, entry) => sum + (entry.initiatorType === "fetch" ? 0 : entry.transferSize ?? 0), 0)',
      );
      expect(bytes).toBeGreaterThan(10_000);
      expect(bytes).toBeLessThan(150_000);
      await tab.follow('Tokens');
      await tab.button('New token').click();
      await tab.dialog.getByLabel('Name').fill('billing');
      await tab.dialog.getByRole('textbox', { name: 'Prefix' }).fill('billing');
      await tab.button('Create token').click();
      await tab.sees('also covers names such as');
      await tab.dialog.getByRole('textbox', { name: 'Prefix' }).fill('billing/');
      await tab.audit('new-token');
      await tab.button('Create token').click();
      const headers = { authorization: `Bearer ${await tab.page.getByLabel('Secret token').inputValue()}` };
      const self = (): Promise<unknown> => cluster.nodes.node('node02').json('/token/self', { headers });
      expect(await self()).toMatchObject({ body: { rules: [{ prefix: 'billing/', access: 'read' }] } });
      await tab.button('Close').click();
      await tab.audit('small-tokens');
      await tab.button('Revoke billing').click();
      await tab.button('Revoke token').click();
      await tab.row('billing').waitFor({ state: 'detached' });
      expect(await self()).toMatchObject({ status: 401 });
      await tab.follow('API explorer');
      await tab.follow('Open the console');
      await tab.hasHealth('Healthy');
      expect(tab.requests.filter((url) => !url.startsWith(base))).toEqual([]);
    });
  });

  it.each(['/proxied', 'x/../proxied'])('edits and deletes only the key %j behind a proxy', async (key) => {
    await cluster.client.putMany({ [key]: 'meant', proxied: 'other' }, { ttl: '1h' });
    await withPrefixProxy({ nodeUrl: cluster.url, prefix: '/db' }, async (port) => {
      const tab = await cluster.visit(`http://127.0.0.1:${port}/db/ui/#/keys?key=${key}`);
      await tab.signIn(rootToken);
      expect(await tab.value.inputValue()).toBe('meant');
      await tab.mode.selectOption('json');
      await tab.save('[1.0, "\\u00e9"]');
      await tab.sees('Saved as revision');
      expect(await cluster.textOf(key)).toBe('[1.0, "\\u00e9"]');
      expect((await cluster.client.getItem(key))?.remainingMs).toBeLessThanOrEqual(3_600_000);
      await tab.follow('History');
      await tab.row('"meant"').waitFor();
      await tab.button('Delete key').click();
      await tab.button('Delete').click();
      await tab.sees('This key does not exist');
    });
    expect([await cluster.client.get(key), await cluster.client.get('proxied')]).toEqual([undefined, 'other']);
  });

  it('lets a token for the key ".." alone edit it', async () => {
    await cluster.client.put('..', 1);
    const { token } = await cluster.createToken('dots', [{ key: '..', access: 'write' }]);
    const tab = await cluster.open('keys?key=..', token);
    await tab.save('2');
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('..')).toBe(2);
  });

  it('offers to sign in when a node without a leader cannot say whether it requires a token', async () => {
    const tab = await cluster.visit('about:blank');
    const refusal = { status: 503, headers: { 'retry-after': '60' }, json: { code: 'NO_LEADER', detail: '' } };
    await tab.page.route('**/cluster', (route) => route.fulfill(refusal), { times: 1 });
    await tab.page.goto(`${cluster.url}/ui`);
    await tab.button('Sign in with a token').click();
    await tab.signIn(rootToken);
    await tab.hasHealth('Healthy');
  });

  it('cannot be framed', async () => {
    const site = await WebSite.start(() => `<iframe src="${cluster.url}/ui/"></iframe>`);
    const tab = await cluster.visit(site.origin);
    await site.stop();
    expect(tab.page.frames()[1]?.url()).toMatch(/^chrome-error:/);
    expect(tab.faults.splice(0).join()).toContain('frame-ancestors');
  });

  it('works with the keyboard alone', async () => {
    await cluster.client.putMany({ 'typed/a/1': 1, 'typed/a/2': 2 });
    const tab = await cluster.open('keys');
    const press = async (...keys: string[]): Promise<void> => {
      for (const key of keys) {
        await tab.page.keyboard.press(key);
      }
    };
    await tab.button('New key').press('Enter');
    await press('Escape', 'Tab');
    await tab.page.keyboard.type('typed/');
    await tab.entry('typed/a/').waitFor();
    await press('Tab', 'ArrowRight');
    await tab.entry('2').waitFor();
    await press('ArrowDown', 'ArrowDown', 'Enter');
    expect(await tab.value.inputValue()).toBe('2');
    await press('ArrowLeft', 'ArrowLeft');
    await tab.entry('2').waitFor({ state: 'detached' });
  });

  it('fits a phone in dark mode', async () => {
    const value = { host: 'worker-7' };
    await cluster.client.put('app/owner', value);
    await cluster.client.request('POST', '/lock/locks/scheduler', { body: { ttl: '1h', value } });
    const tab = await cluster.open('cluster');
    await tab.page.emulateMedia({ colorScheme: 'dark' });
    await tab.page.setViewportSize({ width: 360, height: 740 });
    const views = { Cluster: 'Writes per second', Keys: 'app/', Locks: 'worker-7', Leases: 'of 1 h', Tokens: 'Never' };
    for (const [view, text] of Object.entries(views)) {
      await tab.follow(view);
      await tab.sees(text);
      await tab.audit(`phone-${view.toLowerCase()}`);
    }
    await tab.go('keys', { key: 'app/owner' });
    await tab.value.waitFor();
    await tab.audit('phone-editor');
  });
});
