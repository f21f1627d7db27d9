import { expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, rootToken } from '../../../support/browser/console-cluster.js';

describeWithBrowser('a change of token in the web console', () => {
  const cluster = new ConsoleCluster();
  const admin = [{ access: 'admin' }] as const;
  const shop = [{ prefix: 'shop/', access: 'write' }] as const;
  const revoke = (id: string) => cluster.client.request('DELETE', `/token/${id}`);

  it.each([
    ['another name', 'shop'],
    ['the same name and fewer permissions', 'ops'],
  ])('leaves nothing to a token with %s', async (_, name) => {
    await cluster.client.putMany({ 'payroll/ada': 1, 'shop/cart': 2 });
    const { id, token } = await cluster.createToken('ops', admin);
    const tab = await cluster.open('keys?key=shop/cart', token);
    await tab.value.fill('"payroll edit"');
    await tab.follow('Locks');
    await tab.page.getByLabel('Filter by prefix').fill('payroll/');
    await tab.go('keys', { search: 'payroll' });
    await tab.row('payroll/ada').waitFor();
    await tab.button('New key').click();
    await tab.value.fill('"payroll draft"');
    await revoke(id);
    await tab.sees('Unsaved edits are kept only if you sign in as ops again');
    await tab.auditEverywhere('session-ended');
    await tab.signIn((await cluster.createToken(name, shop)).token);
    await tab.sees('The tree shows what your token can read');
    expect([tab.page.url(), await tab.page.content()].join()).not.toContain('payroll');
    await tab.entry('cart').click();
    expect(await tab.value.inputValue()).toBe('2');
    await tab.follow('Locks');
    expect(await tab.page.getByLabel('Filter by prefix').inputValue()).toBe('');
  });

  it('leaves the page of a key on signing out', async () => {
    const tab = await cluster.open('keys?key=payroll/ada');
    await tab.button('Sign out').click();
    await tab.signIn(rootToken);
    await tab.page.getByRole('navigation', { name: 'Folder' }).waitFor();
    expect(tab.page.url()).toMatch(/#\/keys$/);
  });

  it('leaves it too if the page was loaded anew before the next token came', async () => {
    const { id, token } = await cluster.createToken('ops', admin);
    const tab = await cluster.open('keys?key=payroll/ada', token);
    await revoke(id);
    await tab.sees('Your session has ended');
    await tab.page.reload();
    await tab.signIn((await cluster.createToken('shop', shop)).token);
    await tab.button('Sign out').waitFor();
    expect(tab.page.url()).toMatch(/#\/keys$/);
  });

  it('names the token at every width', async () => {
    const tab = await cluster.open('keys', (await cluster.createToken('shop-production', shop)).token);
    for (const width of [360, 800, 1366]) {
      await tab.page.setViewportSize({ width, height: 740 });
      const box = await tab.page.getByRole('banner').getByText('shop-production').boundingBox();
      expect(box?.width).toBeGreaterThan(60);
    }
    await tab.auditEverywhere('named-token');
  });
});
