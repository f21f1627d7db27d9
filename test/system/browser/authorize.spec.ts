import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { FreshBrowser, describeWithBrowser } from '../../support/browser/browser.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';

const secret = 'fedcba9876543210'.repeat(4);

describeWithBrowser('the explorer of a cluster that requires tokens', () => {
  let folder: string;
  let cluster: ProcessCluster;
  let browser: FreshBrowser;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'raftdb-authorize-'));
    await writeFile(join(folder, 'root'), secret);
    cluster = await ProcessCluster.start(1, ['-root-token-file', join(folder, 'root')]);
    browser = await FreshBrowser.start();
  });

  afterAll(async () => {
    await browser.stop();
    await cluster.destroy();
    await rm(folder, { recursive: true, force: true });
  });

  it('sends the token that was typed behind Authorize', async () => {
    const page = await browser.context.newPage();
    await page.goto(`${cluster.node('node01').url}/docs`);
    const box = page.locator('[id^="operations-"][id$="-showOwnToken"]');
    await box.locator('.opblock-summary-control').click();
    const status = box.locator('.live-responses-table .response .response-col_status');
    await box.getByRole('button', { name: 'Execute' }).click();
    await status.filter({ hasText: '401' }).waitFor();
    expect(await box.locator('.highlight-code').first().textContent()).toContain('followed by the secret');
    await page.locator('.auth-wrapper').getByRole('button', { name: 'Authorize' }).click();
    await page.locator('.modal-ux input').fill(`root.${secret}`);
    await page.locator('.modal-ux').getByRole('button', { name: 'Apply credentials' }).click();
    await page.locator('.modal-ux').getByRole('button', { name: 'Close' }).last().click();
    await box.getByRole('button', { name: 'Execute' }).click();
    await status.filter({ hasText: '200' }).waitFor();
    expect(await box.locator('.highlight-code').first().textContent()).toContain('root');
  });
});
