import { expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, numbered } from '../../../support/browser/console-cluster.js';

describeWithBrowser('the lists of the web console', () => {
  const cluster = new ConsoleCluster();

  it('marks live changes, also within a closed folder', async () => {
    await cluster.client.putMany({ 'live/edited': 1, 'live/removed': 1, 'live/same': 1, 'live/closed/deep/key': 1 });
    const tab = await cluster.open('keys?prefix=live/');
    await tab.entry('removed').waitFor();
    await tab.stopClock();
    const puts = ['live/edited', 'live/added', 'live/closed/deep/key'].map(
      (key) => ({ op: 'put', key, value: 2 }) as const,
    );
    await cluster.client.txn({ then: [...puts, { op: 'delete', key: 'live/removed' }] });
    const marks = { edited: 'changed', added: 'new', removed: 'deleted', 'closed/': 'changed' };
    await Promise.all(Object.entries(marks).map(([label, mark]) => tab.entry(label).getByText(mark).waitFor()));
    expect(await tab.entry('same').textContent()).toBe('same');
    await tab.audit('live-changes');
  });

  it('shows the spaces at the ends of names', async () => {
    await cluster.client.putMany({ 'pad /mode': 1, 'pad /mode ': 2, 'pad / a b': 3 });
    const tab = await cluster.open('keys?key=pad%20/mode%20');
    await tab.entry('modeU+0020').waitFor();
    const names = await tab.page.getByRole('treeitem', { level: 2 }).allTextContents();
    expect(names).toEqual(['U+0020a b', 'mode', 'modeU+0020']);
    expect(await tab.page.getByRole('heading', { level: 2 }).textContent()).toBe('padU+0020/modeU+0020');
    await tab.audit('spaces');
    await tab.button('New key').click();
    await tab.dialog.getByText('padU+0020/').waitFor();
  });

  it('pages through a large folder, and deletes it but not the names that begin alike', async () => {
    await cluster.client.putMany([...numbered('bulk/', 10_000), 'bulk', 'bulky/1'].map((key) => [key, 0] as const));
    const tab = await cluster.open('keys?prefix=bulk/');
    await tab.entry('Next page').click();
    await tab.entry('00100').waitFor();
    expect(await tab.page.getByRole('treeitem', { level: 2 }).count()).toBe(102);
    await tab.look('large-keys');
    await tab.entry('Previous page').click();
    await tab.entry('00000').waitFor();
    await tab.stopClock();
    await tab.button('Delete folder').click();
    await tab.button('Delete 10,000 keys').waitFor();
    await tab.audit('delete-folder');
    await tab.button('Delete 10,000 keys').click();
    await tab.sees('Deleted 10,000 keys');
    await tab.entry('bulk/').getByText('deleted').waitFor();
    expect(await cluster.client.count('bulk')).toBe(2);
  });

  it('says how to undo the deletion of a folder', async () => {
    const { revision } = await cluster.client.put('my shops/a', 1);
    const tab = await cluster.open('keys?prefix=my%20shops/');
    await tab.button('Delete folder').click();
    await tab.button('Delete 1 key').click();
    await tab.sees(
      `raftctl rollback --prefix 'my shops/' --to ${revision} --endpoints ${new URL('..', tab.page.url()).href}`,
    );
    await tab.auditEverywhere('undo-deletion');
  });

  it('points to backups if a deleted folder does not fit the history', async () => {
    for (const key of numbered('huge/', 5)) {
      await cluster.client.put(key, 'x'.repeat(900_000));
    }
    const tab = await cluster.open('keys?prefix=huge/');
    await tab.button('Delete folder').click();
    await tab.button('Delete 5 keys').click();
    await tab.sees('raftctl restore LOCATION');
  });

  it('counts a folder anew after a deletion whose response was lost, and deletes nothing by itself', async () => {
    await cluster.client.putMany({ 'queue/1': 1, 'queue/2': 2 });
    const tab = await cluster.open('keys?prefix=queue/');
    await tab.loseResponseOf('**/key?prefix=queue%2F');
    await tab.button('Delete folder').click();
    await tab.button('Delete 2 keys').click();
    await tab.sees('The outcome is unknown');
    await cluster.client.put('queue/3', 3);
    await tab.button('Delete 1 key').waitFor();
    await tab.look('delete-folder-unknown');
    expect(await cluster.client.get('queue/3')).toBe(3);
  });

  it('has second pages of locks, leases, tokens and history', async () => {
    for (const name of numbered('worker-', 55)) {
      await cluster.client.request('POST', `/lock/shards/${name}`, { body: { ttl: '1h', value: name } });
      await cluster.createToken(name, [{ prefix: `shards/${name}/`, access: 'write' }], '90d');
      await cluster.client.put('latest', name);
    }
    const tab = await cluster.open('keys?key=latest&tab=history');
    await tab.button('Next').click();
    await tab.row('worker-00043').filter({ hasText: 'worker-00044' }).waitFor();
    for (const view of ['Locks', 'Leases', 'Tokens']) {
      await tab.follow(view);
      const firstCell = tab.page.getByRole('table', { name: view }).locator('td').first();
      const onFirstPage = await firstCell.innerText();
      await tab.look(`large-${view.toLowerCase()}`);
      await tab.button('Next').click();
      await firstCell.filter({ hasNotText: onFirstPage }).waitFor();
      expect(await tab.button('Next').isDisabled()).toBe(true);
    }
  });
});
