import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, rootToken } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';
import { patienceMs, until } from '../../../support/eventually.js';
import { PeerLink } from './peer-link.js';

describeWithBrowser('the web console of a follower that lags', () => {
  const cluster = new ConsoleCluster({ nodeCount: 3 });
  let replication: PeerLink;

  beforeAll(async () => {
    replication = await PeerLink.start({ from: cluster.nodes.node('node01'), to: cluster.nodes.node('node02') });
    await cluster.client.request('POST', '/cluster/leader', { body: { id: 'node01' } });
  });

  afterEach(() => {
    replication.release();
  });

  afterAll(() => replication.close());

  async function atLeader(key: string, init: RequestInit = {}): Promise<unknown> {
    const headers = { authorization: `Bearer ${rootToken}` };
    return (await cluster.nodes.node('node01').json(`/key/${key}`, { ...init, headers })).body;
  }

  /** @returns A function that lists the values which the editor has shown since, in any frame. */
  async function recordValues(tab: ConsolePage): Promise<() => Promise<string[]>> {
    await tab.page.evaluate(`{
      window.shown = new Set();
      const record = () => {
        shown.add(document.querySelector('.editor textarea')?.value);
        requestAnimationFrame(record);
      };
      record();
    }`);
    return () => tab.page.evaluate('[...shown]');
  }

  /** The tab has shown the first response by the time of the second. */
  async function twoPolls({ page }: ConsolePage, key: string): Promise<void> {
    const isPoll = new RegExp(`prefix=${key}`);
    await page.waitForResponse(isPoll);
    await page.waitForResponse(isPoll);
  }

  it.each([
    ['an admin', { access: 'admin' }],
    ['a prefix token', { access: 'write', prefix: 'app/' }],
  ] as const)('warns %s of old data, and does not let it overwrite the newer value', async (_who, rule) => {
    const key = `app/${rule.access}`;
    const { token } = await cluster.createToken(rule.access, [rule]);
    await cluster.client.put(key, 1);
    const tab = await cluster.open(`keys?key=${key}`, token);
    await tab.value.waitFor();
    replication.hold();
    await atLeader(key, { method: 'PUT', body: '2' });
    await tab.sees('The data below may be out of date');
    expect(await tab.value.inputValue()).toBe('1');
    await tab.auditEverywhere(`lagging-${rule.access}`);
    await tab.stopClock();
    await tab.save('3');
    await tab.button('Saving…').waitFor();
    replication.release();
    await tab.sees('Another client wrote it');
    expect(await atLeader(key)).toEqual({ [key]: 2 });
    await tab.page.getByText('may be out of date').waitFor({ state: 'detached' });
  });

  it('never shows the former value after a save that the others committed without it', async () => {
    await cluster.client.put('late', 1);
    const tab = await cluster.open('keys?key=late');
    await tab.stopClock();
    await tab.value.fill('2');
    const shown = await recordValues(tab);
    await tab.beforeWriteTo('**/key/late*', () => {
      replication.hold();
    });
    await tab.save();
    await until(async () => JSON.stringify(await atLeader('late')) === '{"late":2}');
    await twoPolls(tab, 'late');
    replication.release();
    await tab.sees('Saved as revision');
    expect(await shown()).toEqual(['2']);
  });

  it('never shows the former value after a save if a load balancer sends only the polls here', async () => {
    await cluster.client.put('balanced', 1);
    const tab = await cluster.open('keys?key=balanced');
    await tab.stopClock();
    await tab.value.fill('2');
    const shown = await recordValues(tab);
    await tab.page.route(
      (url) => url.pathname === '/key/balanced' && url.searchParams.get('level') !== 'stale',
      async (route) => {
        const url = route.request().url().replace(cluster.url, cluster.nodes.node('node01').url);
        const headers = { ...route.request().headers(), origin: new URL(url).origin };
        await route.fulfill({ response: await route.fetch({ url, headers, timeout: patienceMs }) });
      },
    );
    replication.hold();
    await tab.save();
    await until(async () => JSON.stringify(await atLeader('balanced')) === '{"balanced":2}');
    await tab.page.waitForRequest('**/cluster');
    await tab.page.waitForRequest('**/cluster');
    replication.release();
    await tab.sees('Saved as revision');
    expect(await shown()).toEqual(['2']);
  });

  it('does not judge a secret by its older schemas if a load balancer sends only that question here', async () => {
    replication.hold();
    const headers = { authorization: `Bearer ${rootToken}` };
    await cluster.nodes
      .node('node01')
      .json('/schema?key=fresh', { method: 'PUT', body: '{"writeOnly":true}', headers });
    await atLeader('fresh', { method: 'PUT', body: '"hunter2"' });
    const tab = await cluster.visit(`${cluster.nodes.node('node01').url}/ui/#/keys?key=fresh`);
    await tab.page.route('**/schema/concealed*', async (route) => {
      const url = route.request().url().replace(cluster.nodes.node('node01').url, cluster.url);
      // The page may be closed before the node has caught up.
      await route
        .fetch({ url, timeout: patienceMs })
        .then((response) => route.fulfill({ response }))
        .catch(() => undefined);
    });
    await tab.signIn(rootToken);
    await tab.sees('The schemas could not be read');
    expect(await tab.value.count()).toBe(0);
  });
});
