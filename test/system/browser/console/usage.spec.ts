import { expect, it } from '@jest/globals';
import type { LimitList } from '../../../../src/shared/protocol/usage.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, mebibyte } from '../../../support/browser/console-cluster.js';

describeWithBrowser('usage and limits in the web console', () => {
  const cluster = new ConsoleCluster();
  const limits = async () => (await cluster.client.request<LimitList>('GET', '/limit')).limits;

  it('shows which folder fills the store', async () => {
    await cluster.client.putMany({ 'apps/a/1': 1, 'apps/b/1': 'x'.repeat(100_000), 'apps/b/2': 2 });
    await cluster.client.request('PUT', '/limit?prefix=apps/b/', { body: { maxBytes: 1024 } });
    const tab = await cluster.open('keys?prefix=apps/');
    await tab.sees(/^3 keys · 98(\.\d)? KiB$/);
    await tab.follow('Usage');
    expect(await tab.column('Largest folders', 'Folder')).toEqual(['apps/b/', 'apps/a/']);
    expect(await tab.column('Limits within the folder', 'Limit of')).toEqual(['apps/b/exceeded']);
    await tab.auditEverywhere('usage');
    await cluster.client.request('DELETE', '/limit?prefix=apps/b/');
  });

  it('shows a token the limit that refuses its write, which an admin then raises and removes', async () => {
    await cluster.client.put('shop/carts/1', 1);
    const admin = await cluster.open('keys?prefix=shop/');
    await admin.button('Limit').press('Enter');
    await admin.page.getByLabel('Maximum size').fill('1,5 MB');
    await admin.page.getByLabel('Maximum keys').fill('1');
    await admin.page.keyboard.press('Enter');
    await admin.sees('Expected a size such as 100MiB');
    await admin.auditEverywhere('limit');
    await admin.page.getByLabel('Maximum size').fill('1.5 mib');
    await admin.page.keyboard.press('Enter');
    await admin.row('1 of 1').waitFor();

    const { token } = await cluster.createToken('shop', [{ prefix: 'shop/', access: 'write' }]);
    const tab = await cluster.open('keys?prefix=shop/carts/', token);
    expect(await tab.column('Limits', 'Limit of')).toEqual(['shop/full']);
    expect(await tab.button('Limit').count()).toBe(0);
    await tab.auditEverywhere('limited-folder');
    await tab.button('New key').click();
    await tab.page.getByLabel('Name').fill('shop/carts/2');
    await tab.value.fill('2');
    await tab.button('Create key').click();
    await tab.sees('The folder has reached its limit');

    await admin.button('Limit').click();
    await admin.page.getByLabel('Maximum keys').fill('2k');
    await admin.button('Save limit').click();
    await admin.row('1 of 2,000').waitFor();
    expect(await limits()).toMatchObject([{ prefix: 'shop/', maxBytes: 1.5 * mebibyte, maxKeys: 2000 }]);
    await admin.button('Limit').click();
    await admin.page.getByLabel('Maximum size').fill('');
    await admin.page.getByLabel('Maximum keys').fill('');
    await admin.button('Remove limit').click();
    await admin.row('1 of 2,000').waitFor({ state: 'detached' });
    expect(await limits()).toEqual([]);
  });
});
