import { expect, it } from '@jest/globals';
import type { Lock } from '../../../../src/shared/protocol/answers.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, numbered } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';
import { until } from '../../../support/eventually.js';
import { expectWhole } from './whole-text.js';

const seldom = { cron: '0 2 29 2 *', timeZone: 'Europe/Berlin', value: 'shop-7d9c6b5f4-x2k8p', ttl: '1h' };
const ago = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

describeWithBrowser('the jobs of the web console', () => {
  const cluster = new ConsoleCluster();

  async function openAt(prefix: string): Promise<ConsolePage> {
    const tab = await cluster.open('jobs');
    await tab.page.getByLabel('Filter by prefix').fill(prefix);
    return tab;
  }

  const hold = (name: string, value = seldom.value): Promise<Lock> =>
    cluster.client.request('POST', `/lock/${name}`, { body: { ttl: '1h', value } });

  it('shows each job, starts a run, and shows its error as text', async () => {
    const error = `<img src=x onerror="throw 1"> \u202eThe partner refused:\n${'long'.repeat(200)}`;
    const { client } = cluster;
    const run = { dueAt: ago(30), status: 'succeeded', host: 'shop-0', startedAt: ago(30), endedAt: ago(29.899) };
    await client.putMany({
      'jobs/cleanup/job': { cron: '0 3 * * *', timeZone: 'UTC', nextDueAt: ago(6), run },
      'jobs/damaged/job': [1],
      'jobs/invoices/job': { nextDueAt: ago(0) },
    });
    void client.schedule('jobs/invoices', seldom, () => undefined);
    void client.schedule('jobs/report', { ...seldom, attempts: 1, onError: () => undefined }, () => {
      throw new Error(error);
    });
    const tab = await cluster.open('jobs');
    await tab.row('jobs/invoices').getByText('succeeded').waitFor();
    await tab.row('jobs/report').getByText('not run yet').waitFor();
    expect(await tab.column('Jobs', 'Last run')).toEqual([
      expect.stringMatching(/^succeeded .* took 6 min.*on shop-0$/),
      '',
      expect.stringContaining(`on ${seldom.value}`),
      'not run yet',
    ]);
    expect(await tab.column('Jobs', 'Next run')).toEqual([
      expect.stringMatching(/overdue No replica holds the job$/),
      'invalid record',
      ...Array.from({ length: 2 }, () =>
        expect.stringMatching(/^Feb 2\d, \d{4}, [\d:]+ [A-Z]{3}\S* +(held by shop|No replica)/),
      ),
    ]);

    await tab.button('Run jobs/report').click();
    await tab.audit('run-job');
    await tab.button('Run now').click();
    await tab.row('jobs/report').getByText('failed').waitFor();
    expect((await tab.column('Jobs', 'Last run')).at(-1)).toMatch(
      /manual.*<img src=x onerror="throw 1"> U\+202EThe .*long.*…$/,
    );
    expect(await tab.page.getByRole('table').locator('img').count()).toBe(0);

    await tab.button('Run jobs/cleanup').click();
    await tab.dialog.getByRole('checkbox').check();
    await tab.button('Queue another run').click();
    await tab.row('jobs/cleanup').getByText('run requested').waitFor();
    await tab.auditEverywhere('jobs');
    for (const width of [800, 1240]) {
      await tab.page.setViewportSize({ width, height: 800 });
      await tab.look(`jobs-${width}`);
    }
  });

  it('finds the jobs of a token for a namespace, and offers a run only with write permission', async () => {
    await cluster.client.putMany(['a', 'b'].map((name) => [`shop/jobs/${name}/job`, { nextDueAt: ago(-1) }] as const));
    const { token } = await cluster.createToken('support', [
      { access: 'read', prefix: 'shop/' },
      { access: 'write', prefix: 'shop/jobs/b/' },
    ]);
    const tab = await cluster.open('jobs', token);
    expect(await tab.column('Jobs', 'Actions')).toEqual(['', 'Run shop/jobs/b']);
  });

  it('shows an overdue job until it succeeds, and says that its scheduled run comes before a manual one', async () => {
    await cluster.client.put('late/sync/job', { nextDueAt: ago(2) });
    const tab = await openAt('late/');
    await tab.row('late/sync').getByText('overdue').waitFor();
    await tab.button('Run late/sync').click();
    await tab.sees(/A scheduled run has been due since .* runs once more. No replica holds the job/);
    await tab.button('Cancel').click();
    void cluster.client.schedule('late/sync', seldom, () => undefined);
    await tab.row('late/sync').getByText('succeeded').waitFor();
    expect(await tab.row('late/sync').textContent()).not.toContain('overdue');
  });

  it('shows that a run is lost once its lock has ended', async () => {
    const { lease } = await hold('crash/report');
    const run = { dueAt: ago(0), status: 'running', host: seldom.value };
    await cluster.client.put('crash/report/job', { nextDueAt: ago(-1), run });
    const tab = await openAt('crash/');
    await tab.row('crash/report').getByText('running').waitFor();
    await cluster.client.request('DELETE', `/lease/${lease}`);
    await tab.row('crash/report').getByText('lost', { exact: true }).waitFor();
    await tab.sees('Its replica crashed or lost the lock');
    await tab.auditEverywhere('lost-run');
  });

  it('shows a pending retry, and adds a run behind it only if the user says so', async () => {
    await hold('retry/report');
    const run = { dueAt: ago(0), status: 'retrying', retryAt: '2999-06-15T12:00:00Z', error: 'No paper.' };
    await cluster.client.put('retry/report/job', { nextDueAt: '3000-01-01T00:00:00Z', run });
    const tab = await openAt('retry/');
    await tab
      .row('retry/report')
      .getByText(/retry due Jun 1\d, 2999/)
      .waitFor();
    await tab.button('Run retry/report').press('Enter');
    await tab.sees(/waits for a retry, which is due Jun 1\d, 2999.* runs once more/);
    expect([await tab.button('Run now').count(), await tab.button('Queue another run').isDisabled()]).toEqual([
      0,
      true,
    ]);
    await tab.auditEverywhere('run-retrying');
    await tab.dialog.getByRole('checkbox').press('Space');
    await tab.button('Queue another run').press('Enter');
    await tab.row('retry/report').getByText('run requested').waitFor();
    await tab.button('Run retry/report').click();
    await tab.sees('A manual run has already been requested');
    expect(await tab.dialog.getByRole('button').allTextContents()).toEqual(['Close']);
  });

  it('requests nothing if a run has started that the dialog has not seen', async () => {
    await hold('race/report');
    await cluster.client.put('race/report/job', { nextDueAt: ago(-1) });
    const tab = await openAt('race/');
    await tab.button('Run race/report').click();
    await tab.button('Run now').waitFor();
    await tab.setHidden(true);
    await cluster.client.put('race/report/job', { nextDueAt: ago(-1), run: { dueAt: ago(0), status: 'running' } });
    await tab.button('Run now').click();
    await tab.sees('Nothing was requested, because another run came first');
    await tab.setHidden(false);
    await tab.sees('A run is in progress');
    expect(await cluster.client.get('race/report/trigger')).toBeUndefined();
  });

  it('does not run a job again when a request is repeated after a lost response', async () => {
    let runs = 0;
    void cluster.client.schedule('once/mail', seldom, () => void (runs += 1));
    const tab = await openAt('once/');
    await tab.loseResponseOf('**/txn');
    await tab.button('Run once/mail').click();
    await tab.button('Run now').click();
    await tab.sees('The outcome is unknown');
    await until(() => runs === 1);
    await tab.dialog.getByText('succeeded').waitFor();
    await tab.auditEverywhere('run-unknown');
    const lastTriggerChange = async (): Promise<unknown> =>
      (await cluster.client.history('once/mail/trigger').next()).value;
    const taken = await lastTriggerChange();
    await tab.button('Repeat request').click();
    await tab.dialog.waitFor({ state: 'detached' });
    expect(await lastTriggerChange()).toEqual(taken);
  });

  it('keeps the dialog of a job that is removed, and says so', async () => {
    await cluster.client.put('gone/report/job', { nextDueAt: ago(-1) });
    const tab = await openAt('gone/');
    await tab.button('Run gone/report').click();
    await tab.button('Request run').waitFor();
    await cluster.client.deletePrefix('gone/');
    await tab.sees('No jobs');
    await tab.dialog.getByText('The job no longer exists').waitFor();
  });

  it('shows the end of every host and holder, at each width', async () => {
    const pod = (suffix: string): string => `monthly-customer-reports-worker-eu-central-7d9f8b6c5d-${suffix}`;
    await hold('wide/monthly_invoices', pod('x2k4p'));
    const run = { dueAt: ago(1), status: 'succeeded', host: pod('m9q7w') };
    await cluster.client.put('wide/monthly_invoices/job', { nextDueAt: ago(-1), run });
    const tab = await openAt('wide/');
    await tab.auditEverywhere('job-hosts', () => expectWhole(tab, ['wide/monthly_invoices', 'x2k4p', 'm9q7w']));
  });

  it('pages through the jobs among many other keys, and does not list those again at each poll', async () => {
    await cluster.client.putMany(numbered('bulk/00000/', 10_000).map((key) => [key, 0] as const));
    await cluster.client.putMany(numbered('bulk/', 51).map((name) => [`${name}/job`, { nextDueAt: ago(-1) }] as const));
    const tab = await openAt('bulk/');
    await tab.row('bulk/00049').waitFor();
    await tab.sees('This prefix has many keys');
    const requestCount = tab.requests.length;
    await tab.button('Next').click();
    await tab.row('bulk/00050').waitFor();
    await tab.look('many-keys');
    const listings = tab.requests.slice(requestCount).filter((url) => url.includes('keysOnly'));
    expect(new Set(listings.map((url) => new URL(url).searchParams.get('limit')))).toEqual(new Set(['1000']));
  });
});
