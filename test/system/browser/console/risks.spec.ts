import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import type { CreatedToken, TokenList } from 'raftdb-client';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster } from '../../../support/browser/console-cluster.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

describeWithBrowser('risks in the web console', () => {
  const cluster = new ConsoleCluster({
    flags() {
      const keys = join(temporaryFolder(), 'keys');
      writeFileSync(keys, 'ab'.repeat(32));
      const issuers = { sso: { url: 'https://127.0.0.1:1', audience: 'raftdb' } };
      return [`--encryption-key-file=${keys}`, `--jwt-issuers=${JSON.stringify(issuers)}`];
    },
  });

  it('downloads an encrypted store in plain text only after a second choice', async () => {
    const tab = await cluster.open('cluster');
    await tab.button('Download backup').click();
    await tab.button('Download').click();
    await tab.dialog.getByLabel('Download the encrypted store in plain text').check();
    await tab.audit('plain-backup');
    const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()]);
    expect(download.suggestedFilename()).toMatch(/\.backup$/);
  });

  it('keeps a revoked subject in the list until it is unbound', async () => {
    const body = { name: 'ada', rules: [{ access: 'read', key: 'a' }], binding: { issuer: 'sso', subject: 'ada' } };
    const { id } = await cluster.client.request<CreatedToken>('POST', '/token', { body });
    const tab = await cluster.open('tokens');
    await tab.button('Revoke ada').click();
    await tab.button('Revoke token').click();
    await tab.button('Unbind ada').click();
    await tab.audit('unbind');
    await tab.button('Unbind subject').click();
    await tab.row('ada').waitFor({ state: 'detached' });
    const { tokens } = await cluster.client.request<TokenList>('GET', '/token');
    expect(tokens.map((token) => token.id)).not.toContain(id);
  });
});
