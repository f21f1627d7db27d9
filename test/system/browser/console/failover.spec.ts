import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, rootToken } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';
import { hangingLog } from '../../../support/cluster/failpoints.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { until } from '../../../support/eventually.js';

describeWithBrowser('a save in the web console whose leader dies', () => {
  const cluster = new ConsoleCluster({ hasFailover: true, hasFailpoints: true });
  const followers = ['node02', 'node03'];
  let leader: NodeProcess;

  beforeEach(async () => {
    leader = cluster.nodes.node('node01');
    await cluster.client.request('POST', '/cluster/leader', { body: { id: leader.id } });
  });

  afterEach(async () => {
    await leader.stop('SIGKILL');
    leader.start();
    await leader.ready();
  });

  /** Saves the value 2 over 1, and runs `before` just before the write leaves the browser. */
  async function startSave(key: string, before: () => Promise<void> | void): Promise<ConsolePage> {
    await cluster.client.put(key, 1);
    const tab = await cluster.open(`keys?key=${key}`);
    await tab.hasHealth('Healthy');
    await tab.stopClock();
    const sent = Promise.withResolvers<undefined>();
    await tab.beforeWriteTo(`**/key/${key}*`, async () => {
      await before();
      sent.resolve(undefined);
    });
    await tab.save('2');
    await sent.promise;
    return tab;
  }

  async function expectSavedOnce(tab: ConsolePage, key: string): Promise<void> {
    await tab.sees('Saved as revision');
    const item = await cluster.client.getItem(key, { level: 'consistent' });
    expect(item).toMatchObject({ value: 2, version: 2 });
    await tab.sees(new RegExp(`^Saved as revision ${item?.modRevision}$`));
    expect(await tab.value.inputValue()).toBe('2');
    await tab.hasHealth('Degraded');
  }

  async function lastIndexOf(id: string): Promise<number> {
    const { body } = await cluster.nodes
      .node(id)
      .json('/status', { headers: { authorization: `Bearer ${rootToken}` } });
    return (body as { readonly log: { readonly lastIndex: number } }).log.lastIndex;
  }

  it('is written once if the followers have its entry', async () => {
    let lastIndex = Infinity;
    const tab = await startSave('replicated', async () => {
      await Promise.all(followers.map((id) => cluster.failpoints(id).arm(hangingLog)));
      lastIndex = await lastIndexOf(leader.id);
    });
    await until(async () => Math.min(...(await Promise.all(followers.map(lastIndexOf)))) > lastIndex);
    await leader.stop('SIGKILL');
    await tab.button('Saving…').waitFor();
    await Promise.all(followers.map((id) => cluster.failpoints(id).disarm()));
    await expectSavedOnce(tab, 'replicated');
  });

  it('is written once if it is lost with the leader', async () => {
    const tab = await startSave('lost', () => {
      leader.signal('SIGSTOP');
    });
    await tab.page.getByText('Healthy', { exact: true }).waitFor({ state: 'detached' });
    await leader.stop('SIGKILL');
    await expectSavedOnce(tab, 'lost');
  });
});
