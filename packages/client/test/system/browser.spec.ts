import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { describeWithBrowser, FreshBrowser } from '../../../../test/support/browser/browser.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { WebSite } from '../../../../test/support/browser/web-site.js';
import type { RaftdbClient } from '../../src/index.js';

/** What the page has after it loaded the client. */
declare const store: RaftdbClient;
declare const document: { title: string };

let cluster: ProcessCluster;
let browser: FreshBrowser;
let site: WebSite;

/** Opens a page and loads the client as it is published. */
async function pageWithClient(url: string): Promise<Page> {
  const page = await browser.context.newPage();
  await page.goto(url);
  const code = readFileSync('packages/client/dist/browser.mjs', 'utf8');
  const endpoints = JSON.stringify(cluster.nodes.map((node) => node.url));
  await page.evaluate(`(async () => {
    const source = new Blob([${JSON.stringify(code)}], { type: 'text/javascript' });
    const { RaftdbClient } = await import(URL.createObjectURL(source));
    window.store = new RaftdbClient(${endpoints});
  })()`);
  return page;
}

describeWithBrowser('the client in a browser', () => {
  beforeAll(async () => {
    site = await WebSite.start(() => '<!doctype html><title>A page</title>');
    cluster = await ProcessCluster.start(1, ['--cors-origins', site.origin]);
    browser = await FreshBrowser.start();
  });

  afterAll(async () => {
    await browser.stop();
    await Promise.all([cluster.destroy(), site.stop()]);
  });

  it('reads, writes and holds locks in a page of the node', async () => {
    const page = await pageWithClient(`${cluster.node('node01').url}/livez`);
    const found = await page.evaluate(async () => {
      await store.put('page/a b', 'é');
      const fence = await store.lock('locks/page', { ttl: '1h' }, async (held) => {
        await held.put('page/c', 2);
        return held.fence;
      });
      const keys: unknown[] = [];
      for await (const { key, value } of store.list('page/')) {
        keys.push([key, value]);
      }
      return { keys, hasFence: fence > 0 };
    });
    expect(found).toEqual({
      keys: [
        ['page/a b', 'é'],
        ['page/c', 2],
      ],
      hasFence: true,
    });
  });

  it('writes bytes and files, and reads them from another site', async () => {
    const own = await pageWithClient(`${cluster.node('node01').url}/livez`);
    await own.evaluate(async () => {
      await store.put('bytes/put', Uint8Array.of(9, 1, 255).subarray(1));
      await store.putMany({ 'bytes/many': Uint8Array.of(0) });
      await store.putRaw('bytes/file', new TextEncoder().encode('\ufeffa'));
    });
    const other = await pageWithClient(site.origin);
    const found = await other.evaluate(async () => {
      const values = [await store.get('bytes/put'), await store.get('bytes/many'), await store.getRaw('bytes/file')];
      return [...values, await store.get('bytes/file')].map((value) =>
        value instanceof Uint8Array ? [...value] : value,
      );
    });
    expect(found).toEqual([[1, 255], [0], [0xef, 0xbb, 0xbf, 0x61], '\ufeffa']);
  });

  it('reads and follows changes in a page of a site that the nodes know, and cannot write there', async () => {
    const page = await pageWithClient(site.origin);
    const changes = page.evaluate(async () => {
      const copy = await store.cached<number>('flags/');
      const value = await new Promise((resolve) => {
        copy.onChange(() => {
          resolve(copy.get('flags/new'));
        });
        document.title = 'listens';
      });
      copy.close();
      return value;
    });
    await page.waitForFunction(() => document.title === 'listens');
    expect((await cluster.node('node01').json('/key/flags/new', { method: 'PUT', body: '7' })).status).toBe(200);
    expect(await changes).toBe(7);
    const refusal = await page.evaluate(() =>
      store.put('flags/new', 8, { timeoutMs: 300 }).then(
        () => 'written',
        (error: unknown) => String(error),
      ),
    );
    expect(refusal).toMatch(/is unreachable/);
    expect(await page.evaluate(() => store.get('flags/new'))).toBe(7);
  });
});
