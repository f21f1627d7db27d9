import { beforeAll, expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';

// The leader keeps its office, and calls a dead member healthy, for the minute of its election timeout.
describeWithBrowser('the web console while members are down', () => {
  const cluster = new ConsoleCluster({ nodeCount: 3 });
  let token: string;

  beforeAll(async () => {
    ({ token } = await cluster.createToken('app', [{ prefix: 'app/', access: 'write' }]));
  });

  async function restart(...ids: readonly string[]): Promise<void> {
    const nodes = ids.map((id) => cluster.nodes.node(id));
    nodes.forEach((node) => {
      node.start();
    });
    await Promise.all(nodes.map((node) => node.ready()));
  }

  async function lead(id: string): Promise<void> {
    await cluster.client.request('POST', '/cluster/leader', { body: { id } });
  }

  /** Leaves node02 alone, and checks what it shows to the prefix token, also after a reload. */
  async function loseQuorum(leaderId: string): Promise<ConsolePage> {
    await lead(leaderId);
    await cluster.client.put('app/size', 1);
    const tab = await cluster.open('keys?key=app/size', token);
    await tab.hasHealth('Connected');
    await Promise.all(['node01', 'node03'].map((id) => cluster.nodes.node(id).stop('SIGKILL')));
    await tab.hasHealth('Cannot save');
    await tab.page.reload();
    await tab.hasHealth('Cannot save');
    await tab.sees(/has no quorum.*may be out of date/);
    expect(await tab.value.inputValue()).toBe('1');
    return tab;
  }

  function offers(tab: ConsolePage, ...choices: readonly string[]): Promise<void> {
    return tab.page
      .getByLabel('New leader')
      .filter({ hasText: new RegExp(`^${choices.join('')}$`) })
      .waitFor();
  }

  it('withdraws a member from an open transfer when it dies, and chooses no other by itself', async () => {
    await lead('node01');
    const tab = await cluster.open('cluster');
    await tab.button('Transfer leadership').click();
    await tab.page.getByLabel('New leader').selectOption('node03');
    await cluster.nodes.node('node03').stop('SIGKILL');
    await tab.sees('node03 cannot take over');
    await offers(tab, 'Choose a member', 'node02');
    expect(await tab.button('Transfer').isDisabled()).toBe(true);
    await tab.auditEverywhere('transfer-to-dead-member');
    await tab.page.keyboard.press('Escape');
    await tab.button('Transfer leadership').press('Enter');
    await offers(tab, 'node02');
    await tab.button('Transfer').press('Enter');
    await tab.row('node02').getByText('Leader').waitFor();
    await restart('node03');
  });

  it('tells a prefix token at a leader without a majority that it cannot save, until it can', async () => {
    const tab = await loseQuorum('node02');
    await restart('node01', 'node03');
    await tab.hasHealth('Connected');
    await tab.save('2');
    await tab.sees('Saved as revision');
  });

  // This test is the last, because the election of a new leader would take that minute.
  it('tells a prefix token at a follower without a quorum that it cannot save', async () => {
    const tab = await loseQuorum('node01');
    await tab.auditEverywhere('prefix-token-without-quorum');
  });
});
