import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import type { Cluster } from '../../../../src/shared/protocol/cluster.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, insecureHost, mebibyte, rootToken } from '../../../support/browser/console-cluster.js';
import { withPrefixProxy } from './prefix-proxy.js';

// The first test needs the cluster empty, and the last one kills its nodes.
describeWithBrowser('the cluster view of the web console', () => {
  const cluster = new ConsoleCluster({ hasFailover: true });

  it('explains each view of an empty cluster', async () => {
    const tab = await cluster.open('cluster');
    const views = {
      Cluster: 'survives 1 more failure',
      Keys: 'No keys yet',
      Jobs: 'No jobs',
      Locks: 'No locks are held',
      Leases: 'No leases',
      Tokens: 'Never',
    };
    for (const [view, text] of Object.entries(views)) {
      await tab.follow(view);
      await tab.sees(text);
      await tab.audit(`empty-${view.toLowerCase()}`);
    }
  });

  it('sends nothing while the tab is hidden, and does not call old data healthy', async () => {
    const tab = await cluster.open('keys');
    await tab.hasHealth('Healthy');
    await tab.setHidden(true);
    await tab.hasHealth('Checking');
    // The polls of a visible tab are the clock.
    const visible = await cluster.open('cluster');
    const sent = tab.requests.length;
    await visible.page.waitForResponse('**/cluster');
    await visible.page.waitForResponse('**/cluster');
    expect(tab.requests.slice(sent)).toEqual([]);
    await tab.setHidden(false);
    await tab.hasHealth('Healthy');
  });

  it('plots writes, and downloads a backup that can be restored', async () => {
    const tab = await cluster.open('cluster');
    await tab.page.route('**/metrics', async (route) => {
      await cluster.client.put('backed-up', 1);
      await route.continue();
    });
    await Promise.all([
      tab.sees(/applied (0\.|[1-9])/),
      tab.page
        .getByRole('figure', { name: 'Write latency' })
        .getByText(/p99 \d/)
        .waitFor(),
    ]);
    await tab.page.unrouteAll({ behavior: 'wait' });
    await tab.button('Download backup').click();
    const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()]);
    const file = await download.path();
    await cluster.client.delete('backed-up');
    await cluster.client.restore(() => createReadStream(file));
    expect(await cluster.client.get('backed-up')).toBe(1);
  });

  it('saves a whole backup but no truncated one, also on plain HTTP', async () => {
    const whole = await buffer((await cluster.client.backup()).bytes);
    await withPrefixProxy({ nodeUrl: cluster.url, prefix: '/raftdb' }, async (port) => {
      const tab = await cluster.visit(`http://${insecureHost}:${port}/raftdb/ui`);
      const downloads: unknown[] = [];
      tab.page.on('download', (download) => downloads.push(download));
      await tab.signIn(rootToken);
      await tab.page.route('**/backup?*', (route) => route.fulfill({ body: whole.subarray(0, -1) }), { times: 1 });
      await tab.button('Download backup').click();
      await tab.button('Download').click();
      await tab.sees('truncated or damaged');
      await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()]);
      expect([downloads.length, await tab.page.evaluate('typeof crypto.subtle')]).toEqual([1, 'undefined']);
    });
  });

  it('raises the quota alarm, and keeps an edit that the full store refuses', async () => {
    const { quota } = await cluster.client.request<Cluster>('GET', '/cluster');
    for (let free = quota.limitBytes - quota.usedBytes - 20_000; free > 0; free -= mebibyte / 2) {
      await cluster.client.put(`filler/${free}`, 'f'.repeat(Math.min(free, mebibyte / 2)));
    }
    const tab = await cluster.open('cluster');
    await tab.hasHealth('Needs attention');
    await tab.sees('The store is nearly full');
    await tab.look('quota-alarm');
    await tab.go('keys', { key: 'one-more' });
    await tab.save(JSON.stringify('m'.repeat(40_000)));
    await tab.page.getByRole('alert').getByText('The store is full', { exact: true }).waitFor();
    await cluster.client.deletePrefix('filler/');
    await tab.save();
    await tab.sees('Saved as revision');
  });

  it('follows a transfer, a killed leader, the loss of the quorum and of its own node, and the recovery', async () => {
    const { nodes } = cluster;
    await cluster.client.putMany({ survivor: 1, 'kept/key': 1 });
    await cluster.client.request('POST', '/cluster/leader', { body: { id: 'node01' } });
    const tab = await cluster.open('cluster');
    await tab.hasHealth('Healthy');
    await tab.button('Transfer leadership').click();
    await tab.page.getByLabel('New leader').selectOption('node03');
    await tab.button('Transfer').click();
    await tab.row('node03').getByText('Leader').waitFor();

    await nodes.node('node03').stop('SIGKILL');
    await tab.row('Leader').filter({ hasNotText: 'node03' }).waitFor();
    await tab.row('node03').getByText('Unreachable').waitFor();
    await tab.hasHealth('Degraded');
    await tab.sees('What to do');
    await tab.audit('leader-killed');

    await nodes.node('node01').stop('SIGKILL');
    await tab.hasHealth('Quorum lost');
    await tab.sees('Start the missing members');
    await tab.audit('quorum-lost');
    await tab.go('keys', { key: 'survivor' });
    await tab.sees('may be out of date');
    expect(await tab.value.inputValue()).toBe('1');
    await tab.look('quorum-lost-keys');
    await tab.go('keys', { prefix: 'kept/' });
    await tab.button('Delete folder').click();
    await tab.dialog.getByRole('alert').waitFor();
    expect(await tab.button('Delete').isDisabled()).toBe(true);
    await tab.audit('quorum-lost-delete-folder');

    nodes.node('node01').start();
    nodes.node('node03').start();
    await tab.button('Delete 1 key').waitFor();
    await tab.button('Cancel').click();
    await tab.follow('Cluster');
    await tab.hasHealth('Healthy');
    await nodes.node('node02').stop('SIGKILL');
    await tab.hasHealth('No connection');
    expect(await tab.page.getByText('Healthy', { exact: true }).count()).toBe(0);
    await tab.audit('serving-node-killed');
    nodes.node('node02').start();
    await tab.hasHealth('Healthy');
  });
});
