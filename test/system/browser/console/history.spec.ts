import { expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';

describeWithBrowser('the history in the web console', () => {
  const cluster = new ConsoleCluster();
  const rollBack = (tab: ConsolePage) => tab.page.getByRole('button', { name: 'Roll back to' }).last();

  it('drops the values that another client erases, with their buttons and dialogs', async () => {
    await cluster.client.put('open', 'leaked');
    await cluster.client.put('open', 'removed');
    const tab = await cluster.open('keys?key=open&tab=history');
    await rollBack(tab).click();
    await tab.dialog.getByText('leaked').waitFor();
    await cluster.client.erase('open');
    await tab.sees('Earlier changes have been compacted or erased');
    expect(await tab.page.content()).not.toContain('leaked');
    expect(await tab.page.getByRole('button', { name: /Roll back|Download revision/ }).count()).toBe(1);
  });

  it('does not roll back to an erased value that it still shows', async () => {
    await cluster.client.put('hidden', 'leaked');
    await cluster.client.put('hidden', 'removed');
    const tab = await cluster.open('keys?key=hidden&tab=history');
    await rollBack(tab).click();
    await tab.setHidden(true);
    await cluster.client.erase('hidden');
    await tab.button('Roll back').click();
    await tab.sees('This value was erased');
    expect(await cluster.client.get('hidden')).toBe('removed');
  });

  it('says that a deleted value stays, and lets an admin erase it', async () => {
    await cluster.client.put('app/pasted', 'leaked');
    const { token } = await cluster.createToken('writer', [{ prefix: 'app/', access: 'write' }]);
    const writer = await cluster.open('keys?key=app/pasted', token);
    await writer.button('Delete key').click();
    await writer.sees('Its values stay in the history');
    await writer.button('Delete').click();
    await writer.sees('This key does not exist');
    expect(await writer.button('Erase history').count()).toBe(0);
    const tab = await cluster.open('keys?key=app/pasted&tab=history');
    await tab.sees('leaked');
    await tab.button('Erase history').press('Enter');
    await tab.auditEverywhere('erase');
    await tab.button('Erase').press('Enter');
    await tab.sees('Every member has removed them from its files');
    await tab.auditEverywhere('erased');
    expect(await tab.page.content()).not.toContain('leaked');
    expect(await cluster.client.request('GET', '/key/app/pasted?history=true')).toMatchObject({
      changes: [{ type: 'delete' }],
    });
  });

  it('lets the user insist on a key that changes before each write', async () => {
    const increment = () => cluster.client.increment('hits', { ttl: '1h' });
    await increment();
    await increment();
    const tab = await cluster.open('keys?key=hits');
    await tab.page.route('**/key/hits*', async (route) => {
      if (route.request().method() !== 'GET') {
        await increment();
      }
      await route.fallback();
    });
    const insist = async (button: string) => {
      await tab.dialog.getByLabel(/even (if it changes again|though it has changed)/).check();
      await tab.auditEverywhere(`insist-${button.toLowerCase().replace(' ', '-')}`);
      await tab.button(button).click();
      await tab.dialog.waitFor({ state: 'detached' });
    };
    await tab.save('1000');
    await insist('Overwrite');
    await tab.sees('Saved as revision');
    expect(await cluster.client.getItem('hits')).toMatchObject({ value: 1000, remainingMs: expect.any(Number) });
    await tab.follow('History');
    await rollBack(tab).click();
    await tab.button('Roll back').click();
    await insist('Roll back');
    expect(await cluster.client.getItem('hits')).toMatchObject({ value: 1, remainingMs: expect.any(Number) });
    await tab.button('Delete key').click();
    await tab.button('Delete').click();
    await insist('Delete');
    expect(await cluster.client.get('hits')).toBeUndefined();
  });
});
