import { expect, it } from '@jest/globals';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, numbered } from '../../../support/browser/console-cluster.js';

const seldom = { cron: '0 2 29 2 *', timeZone: 'Europe/Berlin', value: 'shop-7d9c6b5f4-x2k8p', ttl: '1h' };
const ago = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

describeWithBrowser('the jobs of the web console', () => {
  const cluster = new ConsoleCluster();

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
    await tab.button('Run now').click();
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

  it('refuses to search a prefix with too many keys', async () => {
    await cluster.client.putMany(numbered('bulk/', 10_000).map((key) => [key, 0] as const));
    await cluster.client.put('bulk/more', 0);
    const tab = await cluster.open('jobs');
    await tab.page.getByLabel('Filter by prefix').fill('bulk/');
    await tab.sees('More than 10000 keys begin with this prefix');
  });
});
