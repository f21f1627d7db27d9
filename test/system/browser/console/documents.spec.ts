import { describe, expect, it } from '@jest/globals';
import { rawJson } from '../../../../packages/client/src/index.js';
import type { Lease } from '../../../../src/shared/protocol/answers.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, mebibyte } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';

const document = { maintenance: false, db: { host: 'db-01', pool: 10 }, regions: ['eu', 'us'] };
const text = JSON.stringify(document, null, 2);
const schema = {
  properties: {
    db: { properties: { host: {}, pool: { maximum: 100 } }, required: ['host'], additionalProperties: false },
  },
};

describeWithBrowser('documents in the web console', () => {
  const cluster = new ConsoleCluster();

  async function openDocument(key: string, json = text): Promise<ConsolePage> {
    await cluster.client.putSchema({ key }, schema);
    await cluster.exactClient.put(key, rawJson(json));
    const tab = await cluster.open(`keys?key=${key}`);
    await tab.code();
    return tab;
  }

  it('shows the difference, and writes only once it is confirmed', async () => {
    const tab = await openDocument('shop/reviewed');
    await tab.value.fill(text.replace('10', '25'));
    await tab.button('Save').click();
    await tab.row('"pool": 25').waitFor();
    expect(await tab.dialog.locator('mark').allTextContents()).toEqual(['10', '25']);
    await tab.auditEverywhere('review');
    await tab.button('Cancel').click();
    expect(await cluster.client.get('shop/reviewed')).toEqual(document);
    await tab.press('Control+s');
    await tab.dialog.waitFor();
    await tab.page.keyboard.press('Control+s');
    await tab.sees('Saved as revision');
    expect(await cluster.client.getItem('shop/reviewed')).toMatchObject({ value: { db: { pool: 25 } }, version: 2 });
  });

  it.each([
    ['value', text.replace('10', '500'), 'line 5, column 5', '"pool": 500'],
    ['unknown', text.replace('pool', 'pol'), 'line 5, column 5', '"pol"'],
    ['missing', text.replace(/"host".*\s+/, ''), 'line 3, column 3', '"db": {'],
  ])('marks a violation at its line until the text changes: %s', async (name, edited, place, marked) => {
    const tab = await openDocument(`shop/${name}`, text.replaceAll('\n', '\r\n'));
    await tab.save(edited);
    await tab.sees(`At ${place}: must`);
    expect((await tab.page.locator('.violation-line .violation').allTextContents()).join('')).toBe(marked);
    await tab.auditEverywhere(`violation-${name}`);
    await tab.value.fill('{}');
    await tab.page.getByText(`At ${place}`).waitFor({ state: 'detached' });
    expect(await tab.page.locator('.violation-line').count()).toBe(0);
  });

  it('scrolls to a violation in a new key', async () => {
    await cluster.client.putSchema({ key: 'long' }, schema);
    const tab = await cluster.open('keys');
    await tab.button('New key').click();
    await tab.page.getByLabel('Name').fill('long');
    await tab.code();
    await tab.value.fill(`{${'\n'.repeat(300)}"db": {}${'\n'.repeat(300)}}`);
    await tab.button('Create key').click();
    await tab.sees('At line 301, column 1');
    // CodeMirror renders only the lines near those in view.
    expect(await tab.page.locator('.violation-line').textContent()).toBe('"db": {}');
    await tab.look('violation-new-key');
  });

  it('pages through versions that are older than the shared history, and rolls a deleted key back to one', async () => {
    const key = 'shop/lasting';
    await cluster.client.putSchema({ key }, schema);
    const { revision } = await cluster.client.put(key, document);
    for (let pool = 11; pool <= 21; pool += 1) {
      await cluster.client.put(key, { ...document, db: { ...document.db, pool } });
    }
    await cluster.client.delete(key);
    for (let count = 0; count < 7; count += 1) {
      await cluster.client.put('busy', 'x'.repeat(mebibyte - 2));
    }
    await expect(cluster.client.get(key, { revision })).rejects.toMatchObject({ code: 'REVISION_GONE' });
    const tab = await cluster.open(`keys?key=${key}&tab=history`);
    await tab.sees('Deleted by root');
    await tab.button('Next').click();
    await tab.sees('Created by root');
    expect(await tab.page.locator('.history time').count()).toBe(3);
    await tab.look('lasting-versions');
    await tab.page.getByRole('button', { name: 'Roll back to' }).last().click();
    await tab.button('Roll back').click();
    await tab.button('Delete key').waitFor();
    expect(await cluster.client.get(key)).toEqual(document);
  });

  describe('a secret', () => {
    // The console's client treats members named `value` specially.
    const secretSchema = { properties: { value: { writeOnly: true } } };

    /** `hasLeaked` tells whether a secret was ever in the page, however briefly. */
    async function openObserved(): Promise<{ tab: ConsolePage; hasLeaked: () => Promise<boolean> }> {
      const tab = await cluster.open('locks');
      await tab.page.evaluate(`window.hasLeaked = false;
        new MutationObserver(() => {
          const texts = [document.body.textContent, ...[...document.querySelectorAll('textarea')].map((area) => area.value)];
          window.hasLeaked ||= texts.join().includes('hunter');
        }).observe(document, { subtree: true, childList: true, characterData: true })`);
      return { tab, hasLeaked: () => tab.page.evaluate<boolean>('window.hasLeaked') };
    }

    it('is concealed in every view until it is revealed, and again after leaving the key', async () => {
      const key = 'vault/password';
      const { lease } = await cluster.client.request<Lease>('POST', '/lease', { body: { ttl: '1h' } });
      await cluster.client.put('vault/user', 'ada');
      const { tab, hasLeaked } = await openObserved();
      await tab.go('keys', { prefix: 'vault/' });
      await tab.row('ada').waitFor();
      await cluster.client.putSchema({ key }, secretSchema);
      await cluster.client.put(key, { value: 'hunter1' });
      await cluster.client.put(key, { value: 'hunter2' }, { lease });
      await tab.row('password').waitFor();
      expect(await tab.column('Folder contents', 'Value')).toEqual(['concealed', '"ada"']);
      await tab.audit('concealed-folder');
      await tab.entry('password').click();
      await tab.button('Reveal').waitFor();
      await tab.auditEverywhere('concealed');
      await tab.page.getByRole('button', { name: lease }).click();
      await tab.row('concealed').waitFor();
      await tab.button('Close').click();
      await tab.upload(Buffer.from('{"value":"hunter3"}'));
      await tab.dialog.getByText('The value is concealed').waitFor();
      await tab.button('Cancel').click();
      await tab.button('Copy').click();
      await tab.dialog.getByRole('textbox').fill('vault/copy');
      await tab.sees('will be visible at the destination');
      await tab.button('Cancel').click();
      await tab.follow('History');
      await tab.sees('Updated by root');
      await tab.auditEverywhere('concealed-history');
      await tab.page.getByRole('button', { name: 'Roll back to' }).click();
      await tab.dialog.getByText('The value is concealed').waitFor();
      expect(await hasLeaked()).toBe(false);

      await tab.dialog.getByRole('button', { name: 'Reveal' }).click();
      await tab.button('Cancel').click();
      await tab.follow('Value');
      expect([await tab.code(), await hasLeaked()]).toEqual(['{"value":"hunter2"}', true]);
      await tab.button('Conceal').click();
      await tab.button('Reveal').click();
      await tab.entry('user').click();
      await tab.page.getByRole('heading', { name: 'user' }).waitFor();
      await tab.entry('password').click();
      await tab.button('Reveal').waitFor();
    });

    it('is concealed when it arrives in an open key, right after its schema', async () => {
      await cluster.client.put('live', {});
      const { tab, hasLeaked } = await openObserved();
      await tab.go('keys', { key: 'live' });
      await tab.code();
      await cluster.client.putSchema({ key: 'live' }, secretSchema);
      await cluster.client.put('live', { value: 'hunter2' });
      await tab.button('Reveal').waitFor();
      expect(await hasLeaked()).toBe(false);
    });

    it('is assumed while the schemas cannot be read', async () => {
      await cluster.client.put('unsure', 'hunter2');
      const { tab, hasLeaked } = await openObserved();
      const refusal = {
        status: 429,
        headers: { 'retry-after': '60' },
        json: { code: 'TOO_MANY_REQUESTS', detail: '' },
      };
      await tab.page.route('**/schema/concealed?*', (route) => route.fulfill(refusal));
      await tab.go('keys', { key: 'unsure' });
      await tab.sees('The schemas could not be read');
      expect(await hasLeaked()).toBe(false);
      await tab.page.unrouteAll({ behavior: 'wait' });
      expect(await tab.value.inputValue()).toBe('hunter2');
    });
  });
});
