import { describe, it } from '@jest/globals';
import { describeWithBrowser } from '../../support/browser.js';
import { accessCases } from './access.cases.js';
import { clusterCases } from './cluster.cases.js';
import { ConsoleCluster } from './console-cluster.js';
import { editorCases } from './editor.cases.js';
import { listCases } from './lists.cases.js';

// The first test needs the cluster empty, and the last ones kill its nodes.
describeWithBrowser('the web console', () => {
  const cluster = new ConsoleCluster();

  it('explains each view of an empty cluster', async () => {
    const tab = await cluster.open('cluster');
    const views = {
      Cluster: 'survives 1 more failure',
      Keys: 'No keys yet',
      Locks: 'No locks are held',
      Leases: 'No leases',
      Tokens: 'Never',
    };
    for (const [view, text] of Object.entries(views)) {
      await tab.follow(view);
      await tab.sees(text);
      await tab.audit(`empty-${view.toLowerCase()}`);
    }
  });

  describe('editor', () => {
    editorCases(cluster);
  });
  describe('access', () => {
    accessCases(cluster);
  });
  describe('lists', () => {
    listCases(cluster);
  });
  describe('operations', () => {
    clusterCases(cluster);
  });
});
