import { expect, it } from '@jest/globals';
import { rawJson } from '../../../../packages/client/src/index.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, numbered } from '../../../support/browser/console-cluster.js';

describeWithBrowser('deleted keys in the web console', () => {
  const cluster = new ConsoleCluster();

  it('are found by a part of their name, and come back exactly', async () => {
    await cluster.exactClient.put('billing/Invoice-id', rawJson('9007199254740993'));
    await cluster.client.putMany({ 'billing/invoice-id-2': 1, 'billing/other': 2 });
    await cluster.client.deletePrefix('billing/');
    const tab = await cluster.open('keys');
    await tab.page.getByLabel('Search keys').fill('invoice');
    await tab.page.keyboard.press('Enter');
    expect(await tab.column('Deleted keys', 'Name')).toEqual(['billing/Invoice-id', 'billing/invoice-id-2']);
    await tab.auditEverywhere('deleted-matches');
    await tab.button('Restore billing/Invoice-id').press('Enter');
    await tab.button('Restore 1 key').press('Enter');
    await tab.button('Delete key').waitFor();
    expect(await cluster.textOf('billing/Invoice-id')).toBe('9007199254740993');
    expect(await cluster.client.count('billing/')).toBe(1);
  });

  it('are listed by folder, which comes back as it was before its latest deletion', async () => {
    await cluster.client.putMany({ 'team/shop/a': 1, 'team/shop/b/c': new Uint8Array([255]), 'team/shop/new': 3 });
    await cluster.client.putMany({ 'team/shop/old': 4, 'team/note': 5 });
    await cluster.client.put('team/shop/session', 6, { ttl: '1h' });
    await cluster.client.delete('team/shop/old');
    await cluster.client.deletePrefix('team/');
    const tab = await cluster.open('keys?prefix=team/');
    await tab.follow('Deleted');
    expect(await tab.column('Deleted keys', 'Name')).toEqual(['team/note', 'team/shop/4 deleted keys']);
    await tab.auditEverywhere('deleted-keys');
    await tab.button('Restore team/shop/').click();
    await tab.button('Restore 3 keys').waitFor();
    await tab.dialog.getByLabel('Deleted since').selectOption({ index: 1 });
    await tab.dialog.getByText('team/shop/old').waitFor();
    await tab.dialog.getByLabel('Deleted since').selectOption({ index: 0 });
    await tab.auditEverywhere('restore-folder');
    await cluster.client.put('team/shop/new', 'theirs');
    await tab.button('Restore 3 keys').click();
    await tab.sees('Restored 2 of 3 keys');
    await tab.button('Close').click();
    await tab.page.getByRole('heading', { name: 'team/shop/' }).waitFor();
    const { items } = await cluster.client.page('team/');
    expect(items.map(({ key, value }) => [key, value instanceof Uint8Array ? [...value] : value])).toEqual([
      ['team/shop/a', 1],
      ['team/shop/b/c', [255]],
      ['team/shop/new', 'theirs'],
    ]);
    expect(items[0]?.modRevision).toBe(items[1]?.modRevision);
  });

  it('come back by Undo in several steps, also after a lost response', async () => {
    await cluster.client.putMany(numbered('many/', 300).map((key) => [key, key] as const));
    const tab = await cluster.open('keys?prefix=many/');
    await tab.button('Delete folder').click();
    await tab.button('Delete 300 keys').click();
    await tab.button('Undo').click();
    await tab.loseResponseOf('**/txn*');
    await tab.button('Restore 300 keys').click();
    await tab.sees('The outcome is unknown');
    await tab.button('Restore 300 keys').click();
    await tab.sees('Restored 172 of 300 keys');
    await tab.button('Close').click();
    await tab.page.getByText('Deleted 300 keys').waitFor({ state: 'detached' });
    const { items } = await cluster.client.page('many/');
    expect(items.filter(({ key, value, version }) => key === value && version === 1)).toHaveLength(300);
  });

  it('come back by Undo only if that deletion removed them', async () => {
    await cluster.client.putMany({ 'undo/before': 1, 'undo/meant': 2 });
    await cluster.client.delete('undo/before');
    const tab = await cluster.open('keys?prefix=undo/');
    await tab.button('Delete folder').click();
    await tab.button('Delete 1 key').click();
    await tab.sees('Deleted 1 key');
    await cluster.client.put('undo/after', 3);
    await cluster.client.delete('undo/after');
    await tab.button('Undo').click();
    await tab.button('Restore 1 key').click();
    await tab.dialog.waitFor({ state: 'detached' });
    expect((await cluster.client.page('undo/')).items.map(({ key }) => key)).toEqual(['undo/meant']);
  });

  it('say how far they came back when a limit stops them, and that a trigger runs its job', async () => {
    await cluster.client.putMany([...numbered('tight/', 299), 'tight/trigger'].map((key) => [key, 0] as const));
    await cluster.client.deletePrefix('tight/');
    await cluster.client.request('PUT', '/limit?prefix=tight/', { body: { maxKeys: 200 } });
    const tab = await cluster.open('keys?prefix=tight/&tab=deleted');
    await tab.button('Restore folder tight/').click();
    await tab.sees('This may run a job');
    await tab.button('Restore 300 keys').click();
    await tab.sees('The restore stopped after 128 of 300 keys');
    expect(await tab.dialog.getByRole('alert').innerText()).toMatch(/^(?!.*Nothing was changed).*reached its limit/s);
    await tab.auditEverywhere('restore-stopped');
  });

  it('are shown within what a token can read, and restored only with write permission', async () => {
    await cluster.client.putMany({ 'read/a': 1, 'write/a': 2, 'none/a': 3 });
    await Promise.all(['read/', 'write/', 'none/'].map((prefix) => cluster.client.deletePrefix(prefix)));
    const { token } = await cluster.createToken('mixed', [
      { prefix: 'read/', access: 'read' },
      { prefix: 'write/', access: 'write' },
    ]);
    const tab = await cluster.open('keys?search=a', token);
    expect(await tab.column('Deleted keys', 'Name')).toEqual(['read/a', 'write/a']);
    expect(await tab.column('Deleted keys', 'Actions')).toEqual(['', 'Restore write/a']);
  });
});
