import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from '@jest/globals';
import type { ClusterWarnings } from '../../../../src/shared/protocol/cluster.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster } from '../../../support/browser/console-cluster.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

describeWithBrowser('encryption at rest in the web console', () => {
  const cluster = new ConsoleCluster({ nodeCount: 3 });

  it('names the members that encrypt, those that do not, and those that do not tell', async () => {
    const tab = await cluster.open('cluster');
    await tab.sees('not encrypted on node01, node02, node03');

    const file = join(temporaryFolder(), 'keys');
    await writeFile(file, randomBytes(32).toString('hex'), { mode: 0o600 });
    const node = cluster.nodes.node('node03');
    await node.stop('SIGTERM');
    node.start(`--encryption-key-file=${file}`);
    await node.ready();
    await cluster.nodes.node('node01').stop('SIGTERM');
    const { storage } = await cluster.client.request<ClusterWarnings>('GET', '/cluster/warnings');
    const key = storage.find(({ member }) => member === node.id)?.encryptionKey;
    await tab.setHidden(false);
    await tab.sees(`encrypted with key ${key} on node03`);
    await tab.sees(/^not encrypted on node02$/);
    await tab.sees('not reported by node01');
    await tab.sees('node02 needs attention');
    await tab.page.getByText('Data at rest').scrollIntoViewIfNeeded();
    await tab.auditEverywhere('partly-encrypted');
  });
});
