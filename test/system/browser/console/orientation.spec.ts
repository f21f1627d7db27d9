import { expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, numbered } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';

describeWithBrowser("the user's place in the web console", () => {
  const cluster = new ConsoleCluster();
  const focusIsOn = (tab: ConsolePage, name: string) =>
    tab.page.getByRole('heading', { name }).and(tab.page.locator(':focus')).waitFor();

  it('moves the focus to a heading when its element goes', async () => {
    await cluster.client.put('focus/key', 1);
    await cluster.client.request('POST', '/lock/focus/lock', { body: { ttl: '1h' } });
    await cluster.createToken('focused', [{ access: 'admin' }]);
    const tab = await cluster.open('keys?key=focus/key');
    await focusIsOn(tab, 'Keys');
    await tab.button('Delete key').press('Enter');
    await tab.button('Delete').press('Enter');
    await focusIsOn(tab, 'focus/key');
    await tab.follow('Leases');
    await tab.page.getByRole('link', { name: 'focus/lock' }).press('Enter');
    await focusIsOn(tab, 'Keys');
    await tab.follow('Tokens');
    await tab.button('Revoke focused').press('Enter');
    await tab.button('Revoke token').press('Enter');
    await focusIsOn(tab, 'Tokens');
  });

  it.each([
    ['Jobs', 'Filter by prefix'],
    ['Locks', 'Filter by prefix'],
    ['Keys', 'Filter by prefix'],
    ['Tokens', 'Filter by name or ID'],
  ])('keeps the filter of %s on Back', async (view, label) => {
    const tab = await cluster.open(view.toLowerCase());
    await tab.page.getByLabel(label).fill('shop/');
    await tab.follow('Leases');
    await tab.page.getByRole('heading', { name: 'Leases' }).waitFor();
    await tab.page.goBack();
    expect(await tab.page.getByLabel(label).inputValue()).toBe('shop/');
  });

  it('returns to the previous page when the only row of the last one goes', async () => {
    for (const name of numbered('paged-', 51)) {
      await cluster.createToken(name, [{ access: 'admin' }]);
    }
    const tab = await cluster.open('tokens');
    await tab.page.getByLabel('Filter by name or ID').fill('paged-');
    await tab.button('Next').click();
    await tab.button('Revoke paged-00050').click();
    await tab.button('Revoke token').click();
    await tab.row('paged-00000').waitFor();
  });

  it.each([360, 800, 1366])('shows the outcome of Ctrl+S in a low window of %i pixels', async (width) => {
    await cluster.client.put('low/window', 1);
    const tab = await cluster.open('keys?key=low/window');
    await tab.page.setViewportSize({ width, height: 600 });
    const overhangOf = async (text: string) => {
      const box = await tab.page.getByText(text).boundingBox();
      return (box?.y ?? NaN) + (box?.height ?? NaN) - 600;
    };
    await tab.value.fill('broken');
    await tab.press('Control+s');
    expect(await overhangOf('A string needs double quotes')).toBeLessThan(0);
    await tab.look(`low-window-${width}`);
    await tab.value.fill('2');
    await tab.page.evaluate('scrollTo(0, 0)');
    await tab.press('Control+s');
    await tab.confirm();
    expect(await overhangOf('Saved as revision')).toBeLessThan(0);
  });

  it('asks before Escape discards a new key, however often it is pressed', async () => {
    const tab = await cluster.open('keys');
    await tab.button('New key').click();
    await tab.value.fill('{"long": "draft"}');
    const escape = async (answer: 'accept' | 'dismiss') => {
      const asked = tab.page.waitForEvent('dialog').then((question) => question[answer]());
      await tab.page.getByLabel('Name').press('Escape');
      await asked;
    };
    for (let count = 0; count < 3; count += 1) {
      await escape('dismiss');
      await tab.dialog.waitFor();
      expect(await tab.code()).toBe('{"long": "draft"}');
    }
    await escape('accept');
    await tab.page.locator('dialog').waitFor({ state: 'detached' });
  });
});
