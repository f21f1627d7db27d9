import { createHash, X509Certificate } from 'node:crypto';
import { beforeAll, expect, it } from '@jest/globals';
import { makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, insecureHost, rootToken } from '../../../support/browser/console-cluster.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';
import { valid, writeTlsFolder } from '../../../support/tls-folder.js';

describeWithBrowser('the web console and the explorer over TLS', () => {
  let folder: string;
  let keyDigest: string;

  beforeAll(async () => {
    folder = temporaryFolder();
    const { cert } = await writeTlsFolder(folder, await makeAuthority('test', valid), ['127.0.0.1', insecureHost]);
    const publicKey = new X509Certificate(cert).publicKey.export({ type: 'spki', format: 'der' });
    keyDigest = createHash('sha256').update(publicKey).digest('base64');
  });

  const cluster = new ConsoleCluster({
    // The test itself reaches the nodes by plain HTTP.
    flags: () => [`--tls-dir=${folder}`, '--tls-mode=accept'],
    browserFlags: () => [`--ignore-certificate-errors-spki-list=${keyDigest}`],
  });
  // A loopback address would be a secure context without TLS too.
  const origin = (): string => `https://${insecureHost}:${new URL(cluster.url).port}`;

  it('signs in without a warning, and saves an edit', async () => {
    await cluster.client.put('secure', 1);
    const tab = await cluster.visit(`${origin()}/ui#/keys?key=secure`);
    await tab.sees('Sign in to raftdb');
    expect(await tab.page.getByText('not encrypted').count()).toBe(0);
    await tab.signIn(rootToken);
    await tab.hasHealth('Healthy');
    await tab.save('2');
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('secure')).toBe(2);
    expect(tab.requests.filter((url) => !url.startsWith(origin()))).toEqual([]);
  });

  it('writes a key in the explorer, which links to the console', async () => {
    const tab = await cluster.visit(`${origin()}/docs`);
    await tab.page.locator('.auth-wrapper').getByRole('button', { name: 'Authorize' }).click();
    await tab.page.locator('.modal-ux input').fill(rootToken);
    await tab.button('Apply credentials').click();
    await tab.page.locator('.close-modal').click();
    const box = tab.page.locator('#operations-keys-putKey');
    await box.locator('.opblock-summary-control').click();
    await box.getByRole('button', { name: 'Execute' }).click();
    await box.locator('.live-responses-table').getByText('200', { exact: true }).waitFor();
    expect(await cluster.client.get('foo')).toEqual({ greeting: 'hello' });
    await tab.follow('Open the console');
    await tab.sees('Sign in to raftdb');
    expect(tab.requests.filter((url) => !url.startsWith(origin()))).toEqual([]);
  });
});
