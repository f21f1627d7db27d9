import { afterEach, expect, it } from '@jest/globals';
import type { Lease, Lock, LockWithQueue } from '../../../../src/shared/protocol/answers.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';
import { until } from '../../../support/eventually.js';
import { expectWhole } from './whole-text.js';

const pod = (suffix: string): string => `reports-7d9f8b6c5d-${suffix}`;

describeWithBrowser('the locks and leases of the web console', () => {
  const cluster = new ConsoleCluster();
  let ending = new AbortController();

  afterEach(() => {
    ending.abort();
    ending = new AbortController();
  });

  const acquire = (name: string, value: string): Promise<Lock> =>
    cluster.client.request('POST', `/lock/${name}`, { body: { ttl: '1h', value } });
  const release = ({ name, fence }: Lock): Promise<unknown> =>
    cluster.client.request('DELETE', `/lock/${name}?fence=${fence}`);
  const says = (tab: ConsolePage, text: string | RegExp): Promise<void> => tab.dialog.getByText(text).first().waitFor();
  const holderIs = (tab: ConsolePage, value: string): Promise<void> => says(tab, `Now held by"${value}"`);

  /** Adds a waiter, which holds the lock until the test ends if it gets it. */
  async function enqueue(name: string, value: string): Promise<void> {
    const options = { body: { ttl: '1h', value }, signal: ending.signal };
    cluster.client.request('POST', `/lock/${name}?wait=5m`, options).catch(() => undefined);
    await until(async () => {
      const { queue } = await cluster.client.request<LockWithQueue>('GET', `/lock/${name}?waiters=true`);
      return queue.at(-1)?.value === value;
    });
  }

  it('shows who holds a lock and how many wait', async () => {
    await cluster.client.request('POST', '/lock/locks/report', { body: { ttl: '1h', value: 'host-7' } });
    const leaving = new AbortController();
    const waiters = Promise.allSettled(
      [1, 2].map(() => cluster.client.lock('locks/report', { signal: leaving.signal }, () => undefined)),
    );
    const tab = await cluster.open('locks');
    await tab.row('locks/report').locator('[data-label=Waiting]').getByText('2').waitFor();
    expect(await tab.row('locks/report').textContent()).toMatch(
      /"host-7"token root · held for \d+ (ms|s|min).* of 1 h/,
    );
    await tab.audit('small-locks');
    await tab.row('locks/report').locator('[data-label=Lease] button').click();
    await tab.dialog.getByRole('link', { name: 'locks/report/' }).waitFor();
    await tab.audit('lease');
    await tab.go('leases');
    await tab.page.getByRole('table', { name: 'Leases' }).waitFor();
    await tab.look('small-leases');
    leaving.abort();
    await waiters;
  });

  it('shows what a lease holds, and no null for a holder without a value', async () => {
    const { lease } = await cluster.client.request<Lease>('POST', '/lock/locks/plain', {
      body: { ttl: '1h', value: null },
    });
    await cluster.client.put('instances/a', { port: 80 }, { lease });
    const tab = await cluster.open('locks');
    expect(await tab.row('locks/plain').locator('[data-label=Holder]').textContent()).toMatch(/^Unnamedtoken root/);
    await tab.follow('Leases');
    await tab.row('instances/a').getByRole('button').click();
    await tab.dialog.getByText('{"port":80}').waitFor();
    expect((await tab.dialog.locator('[data-label=Value]').allTextContents()).sort()).toEqual(['lock', '{"port":80}']);
    await tab.look('lease-values');
  });

  it("does not edit a holder's key, which would break the lock, and warns before deleting it", async () => {
    const { lease } = await cluster.client.request<Lease>('POST', '/lock/locks/billing', { body: { ttl: '1h' } });
    await cluster.client.put(`services/web/${lease}`, 1, { lease });
    const tab = await cluster.open(`keys?key=services/web/${lease}`);
    await tab.save('2');
    await tab.sees('Saved as revision');
    await tab.follow('Locks');
    await tab.follow('locks/billing');
    expect(await tab.value.isEditable()).toBe(false);
    await tab.sees('This key holds a lock');
    await tab.audit('lock-holder');
    await tab.button('Delete key').click();
    await tab.dialog.getByText('This breaks the lock').waitFor();
    await tab.button('Delete').click();
    await tab.sees('This key does not exist');
    expect(await cluster.client.holder('locks/billing')).toBeNull();
  });

  it('names the waiters in order, and follows the lock until it is free', async () => {
    const lock = await acquire('locks/queue', pod('x2k4p'));
    await enqueue(lock.name, pod('zzzzz'));
    await enqueue(lock.name, pod('aaaaa'));
    const tab = await cluster.open('locks');
    await tab.row(lock.name).getByRole('button', { name: 'waiters' }).press('Enter');
    await holderIs(tab, pod('x2k4p'));
    const waiters = tab.dialog.getByRole('listitem');
    expect(await waiters.allTextContents()).toEqual([`"${pod('zzzzz')}" token root`, `"${pod('aaaaa')}" token root`]);
    await tab.auditEverywhere('waiters');
    await release(lock);
    await holderIs(tab, pod('zzzzz'));
    expect(await waiters.count()).toBe(1);
    await cluster.client.deletePrefix('locks/queue/');
    await says(tab, 'Nobody is waiting');
    await cluster.client.deletePrefix('locks/queue/');
    await says(tab, 'The lock is free');
  });

  it("takes a lock away, keeps the lease's other keys, and says who has the lock now", async () => {
    const { name, lease } = await acquire('locks/stuck', pod('x2k4p'));
    await cluster.client.put('instances/stuck', 1, { lease });
    await enqueue(name, pod('m9q7w'));
    const tab = await cluster.open('locks');
    await tab.button(`Take away ${name}`).press('Enter');
    await says(tab, `The first waiter, "${pod('m9q7w')}", gets the lock`);
    await tab.auditEverywhere('take-away');
    await tab.button('Take away').press('Enter');
    await says(tab, 'The lock was taken away');
    await holderIs(tab, pod('m9q7w'));
    await tab.auditEverywhere('taken-away');
    expect(await cluster.client.get('instances/stuck')).toBe(1);

    await tab.button('Close').click();
    await tab.row(name).getByText(pod('m9q7w')).waitFor();
    await tab.button(`Take away ${name}`).click();
    await tab.button('Take away').click();
    await says(tab, 'The lock is free');
    await tab.row(name).waitFor({ state: 'detached' });
    await says(tab, 'The lock was taken away');
  });

  it('takes nothing from a later holder that the page has not seen, even if it has the same lease', async () => {
    const { lease } = await cluster.client.request<Lease>('POST', '/lease', { body: { ttl: '1h' } });
    const acquireAs = (value: string): Promise<Lock> =>
      cluster.client.request('POST', '/lock/locks/again', { body: { lease, value } });
    const first = await acquireAs('first');
    const tab = await cluster.open('locks');
    await tab.button('Take away locks/again').click();
    await tab.setHidden(true);
    await release(first);
    const { fence } = await acquireAs('second');
    await tab.button('Take away').click();
    await says(tab, 'That holder no longer has the lock');
    await tab.setHidden(false);
    await holderIs(tab, 'second');
    expect(await cluster.client.holder('locks/again')).toMatchObject({ fence });
  });

  it('withdraws the offer to take a lock away when its holder changes', async () => {
    const lock = await acquire('locks/moving', 'first');
    await enqueue(lock.name, 'second');
    const tab = await cluster.open('locks');
    await tab.button(`Take away ${lock.name}`).click();
    await release(lock);
    await holderIs(tab, 'second');
    await says(tab, `was held by "first"`);
    expect(await tab.button('Take away').count()).toBe(0);
  });

  it('offers to take a lock away only with write permission', async () => {
    await Promise.all(['a', 'b'].map((name) => acquire(`team/${name}`, name)));
    const { token } = await cluster.createToken('support', [
      { access: 'read', prefix: 'team/' },
      { access: 'write', prefix: 'team/b/' },
    ]);
    const tab = await cluster.open('locks', token);
    expect(await tab.column('Locks', 'Actions')).toEqual(['', 'Take away team/b']);
    await tab.button('Take away team/b').click();
    await tab.button('Take away').click();
    await says(tab, 'The lock is free');
  });

  it.each(['locks', 'leases'])('keeps the dialog of a lease that ends, in the view of %s', async (view) => {
    const lock = await acquire(`locks/passing-${view}`, 'first');
    await enqueue(lock.name, 'second');
    const tab = await cluster.open(view);
    await tab.button(lock.lease).click();
    await says(tab, '"first"');
    await release(lock);
    await tab.page.locator('td button', { hasText: lock.lease }).waitFor({ state: 'detached' });
    expect(await tab.page.getByRole('heading', { level: 2 }).allTextContents()).toEqual([`Lease ${lock.lease}`]);
    await says(tab, 'This lease has ended');
    expect(await tab.dialog.textContent()).not.toMatch(/first|second/);
    await tab.audit(`ended-lease-${view}`);
  });

  it("follows the values of a lease's keys, and conceals one that becomes a secret", async () => {
    const key = 'sessions/ada';
    const { lease } = await cluster.client.request<Lease>('POST', '/lease', { body: { ttl: '1h' } });
    await cluster.client.put(key, 'leaked', { lease });
    const tab = await cluster.open('leases');
    await tab.button(lease).click();
    await says(tab, '"leaked"');
    await cluster.client.put(key, 'rotated', { lease });
    await says(tab, '"rotated"');
    await cluster.client.putSchema({ key }, { writeOnly: true });
    await says(tab, 'concealed');
    expect(await tab.dialog.textContent()).not.toContain('rotated');
  });

  it('keeps names readable and shows the end of every holder, at each width', async () => {
    const { lease } = await acquire('locks/monthly_invoices', pod('x2k4p'));
    await acquire('locks/long', `${'a-long-name-'.repeat(30)}m9q7w`);
    await cluster.client.put(`instances/${'eu-central/'.repeat(12)}${pod('b5n8t')}`, 1, { lease });
    const tab = await cluster.open('locks');
    await tab.auditEverywhere('locks', () => expectWhole(tab, ['locks/monthly_invoices', 'x2k4p', 'm9q7w']));
    await tab.follow('Leases');
    await tab.auditEverywhere('leases', () => expectWhole(tab, [lease, 'b5n8t']));
  });
});
