import { expect, it } from '@jest/globals';
import { rawJson } from '../../../../packages/client/src/index.js';
import type { Lease } from '../../../../src/shared/protocol/answers.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, mebibyte } from '../../../support/browser/console-cluster.js';

describeWithBrowser('the editor of the web console', () => {
  const cluster = new ConsoleCluster();

  it('keeps the JSON text and the lease on save and on rollback', async () => {
    const { lease } = await cluster.client.request<Lease>('POST', '/lease', { body: { ttl: '1h' } });
    const text = '{"id": 12345678901234567890,\r\n "2": 1.0, "1": "\\u00e9", "pool": 10}';
    await cluster.exactClient.put('app/config', rawJson(text), { lease });
    const tab = await cluster.open('keys?key=app/config');
    await tab.save((await tab.code()).replace('10}', '25}'));
    await tab.sees('Saved as revision');
    expect(await cluster.textOf('app/config')).toBe(text.replace('10}', '25}'));
    await tab.audit('editor');
    await tab.follow('History');
    await tab.sees('Updated by root');
    expect(await tab.page.locator('mark').allTextContents()).toEqual(['10', '25']);
    await tab.audit('history');
    await tab.page.getByRole('button', { name: 'Roll back to' }).click();
    await tab.button('Roll back').click();
    await tab.page.getByText('Updated by root').nth(1).waitFor();
    expect(await cluster.textOf('app/config')).toBe(text);
    expect(await cluster.client.getItem('app/config')).toMatchObject({ lease, version: 3 });
  });

  it('creates a key with a TTL, keeps the TTL, deletes the key and restores it', async () => {
    const tab = await cluster.open('keys');
    await tab.button('New key').click();
    await tab.page.getByLabel('Name').fill('app/session');
    await tab.page.getByLabel('Time to live').fill('1h');
    await tab.value.fill('ada');
    await tab.button('Create key').click();
    await tab.sees('A string needs double quotes');
    await tab.audit('new-key');
    await tab.value.fill('"ada"');
    const startMs = performance.now();
    await tab.value.press('Control+Enter');
    await tab.sees(/In (?!59 min 5[89])\d+ min/);
    await tab.save('bob');
    await tab.sees('Saved as revision');
    const saved = await cluster.client.getItem('app/session');
    expect(saved?.remainingMs).toBeLessThanOrEqual(3_598_000);
    expect(saved?.remainingMs).toBeGreaterThan(3_590_000 - (performance.now() - startMs));
    await tab.button('Delete key').click();
    await tab.button('Delete').click();
    await tab.sees('This key does not exist');
    await tab.follow('History');
    await tab.page.getByRole('button', { name: 'Roll back to' }).first().click();
    await tab.button('Roll back').click();
    await tab.sees('would now never expire');
    expect(await cluster.client.get('app/session')).toBeUndefined();
    await tab.page.getByLabel('Restore it as a permanent key').check();
    await tab.button('Roll back').click();
    await tab.button('Delete key').waitFor();
    expect(await cluster.client.get('app/session')).toBe('bob');
  });

  it('shows a conflict side by side, and overwrites only the revision that it shows', async () => {
    await cluster.client.put('app/db', { host: 'db-01', pool: 10 });
    const tab = await cluster.open('keys?key=app/db');
    await tab.value.fill('{"host":"db-01","pool":50}');
    await cluster.client.put('app/db', { host: 'db-02', pool: 10 });
    await tab.sees('changed in the meantime');
    await tab.button('Save').click();
    await tab.row('db-02').filter({ hasText: 'db-01' }).waitFor();
    await tab.audit('conflict');
    await cluster.client.put('app/db', { host: 'db-03', pool: 10 });
    await tab.button('Overwrite').click();
    await tab.row('db-03').waitFor();
    await tab.button('Overwrite').click();
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('app/db')).toEqual({ host: 'db-01', pool: 50 });
  });

  it('shows, edits and lists the history of keys with awkward names', async () => {
    const long = 'x'.repeat(1000);
    const names = ['a/%2F', '..', '__proto__', '<b>', '👩‍💻 🚀', 'q?a=1&b+c#d', 'gpj.\u202Eexe\n', long];
    await cluster.client.putMany(names.map((name) => [name, '<img src=x>'] as const));
    const tab = await cluster.open('keys?prefix=a/');
    for (const name of names) {
      const label = name.replace('a/', '').replace('\u202E', 'U+202E').replace('\n', 'U+000A');
      await tab.entry(label).click();
      await tab.save('<i>edited</i>');
      await tab.sees('Saved as revision');
      await tab.follow('History');
      await tab.row('<img src=x>').waitFor();
      expect(await cluster.client.get(name)).toBe('<i>edited</i>');
    }
    expect(await tab.page.locator('main :is(b, i, img)').count()).toBe(0);
    await tab.look('awkward-names');
    await tab.page.setViewportSize({ width: 360, height: 740 });
    await tab.look('phone-long-name');
  });

  it('edits a value of 1 MiB, finds the change in it, and says when its history is compacted', async () => {
    const value = 'v'.repeat(mebibyte - 2);
    for (let count = 0; count < 7; count += 1) {
      await cluster.client.put('big', value);
    }
    const tab = await cluster.open('keys?key=big');
    await tab.code();
    await tab.press('Control+End', 'Backspace', 'w', 'Control+s');
    await tab.confirm();
    await tab.sees('Saved as revision');
    expect((await cluster.client.get('big')) === `${value.slice(1)}w`).toBe(true);
    await tab.look('large-value');
    await tab.follow('History');
    await tab.sees('Earlier changes have been compacted');
    expect(await tab.page.locator('mark').allTextContents()).toEqual(['v', 'w']);
    await tab.look('large-value-history');
  });

  it('keeps the edit after a 429 and after a write whose outcome is unknown', async () => {
    await cluster.client.put('app/flag', 1);
    const tab = await cluster.open('keys?key=app/flag');
    // A delay beyond the client's deadline ends its retries at once.
    const headers = { 'retry-after': '60' };
    await tab.page.route('**/key/app/flag', (route) =>
      route.fulfill({ status: 429, headers, json: { code: 'TOO_MANY_REQUESTS', detail: 'Slow down.' } }),
    );
    await tab.save('2');
    await tab.sees('Too many requests');
    await tab.page.route('**/key/app/flag', async (route) => {
      await cluster.client.put('app/flag', 2);
      await route.fulfill({ status: 504, headers, json: { code: 'OUTCOME_UNKNOWN', detail: '' } });
    });
    await tab.save();
    await tab.sees('The outcome is unknown');
    await tab.look('unknown-outcome');
    await tab.sees('changed in the meantime');
    await tab.button('Save').click();
    await tab.sees('It already has your value');
  });

  it('does not deny a creation or a rollback whose response was lost', async () => {
    const tab = await cluster.open('keys');
    const submitTwice = async (button: string): Promise<void> => {
      await tab.loseResponseOf('**/key/lost');
      await tab.dialog.getByRole('button', { name: button }).click();
      await tab.sees('The outcome is unknown');
      await tab.dialog.getByRole('button', { name: button }).click();
      expect(await tab.dialog.getByRole('alert').filter({ hasNotText: 'unknown' }).innerText()).toContain(
        'earlier attempt',
      );
      await tab.button('Cancel').click();
    };
    await tab.button('New key').click();
    await tab.page.getByLabel('Name').fill('lost');
    await tab.value.fill('1');
    await submitTwice('Create key');
    await cluster.client.put('lost', 2);
    await tab.go('keys', { key: 'lost', tab: 'history' });
    await tab.page.getByRole('button', { name: 'Roll back to' }).click();
    await submitTwice('Roll back');
    expect(await cluster.client.getItem('lost')).toMatchObject({ value: 1, version: 3 });
  });
});
