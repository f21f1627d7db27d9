import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { FreshBrowser, describeWithBrowser } from '../../support/browser/browser.js';
import { Nginx, describeWithNginx } from '../../support/http/nginx.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { WebSite } from '../../support/browser/web-site.js';

interface Write {
  readonly method: string;
  readonly headers?: Record<string, string>;
}

const plain: Write = { method: 'POST' };
const preflighted: readonly Write[] = [
  { method: 'PUT' },
  { method: 'POST', headers: { 'content-type': 'application/json' } },
  { method: 'POST', headers: { 'idempotency-key': 'of-a-page' } },
];

let cluster: ProcessCluster;
let node: NodeProcess;
let site: WebSite;
let browser: FreshBrowser;
let page: Page;

/** Under a name, unlike at 127.0.0.1, a server gets no `Sec-Fetch-Site` over plain HTTP. */
const named = (url: string, name: string): string => url.replace('127.0.0.1', name);

/** @returns The status; 0 if the browser hides the response, or did not send the request. */
function send(base: string, write: Write, from: Pick<Page, 'evaluate'> = page): Promise<number> {
  const request = { ...write, url: `${base}/key${write.method === 'PUT' ? '/a' : ''}`, body: '{"a":1}' };
  return from.evaluate(
    ({ url, ...init }) =>
      fetch(url, init).then(
        ({ status }) => status,
        () => 0,
      ),
    request,
  );
}

async function expectNoWrite(base: string, from?: Pick<Page, 'evaluate'>): Promise<void> {
  const { revision } = await cluster.view(node);
  const forged = { method: 'POST', headers: { 'x-forwarded-host': new URL(page.url()).host } };
  for (const write of [plain, ...preflighted, forged]) {
    await send(base, write, from);
  }
  expect((await cluster.view(node)).revision).toBe(revision);
}

describeWithBrowser('writes of web pages over plain HTTP', () => {
  beforeAll(async () => {
    site = await WebSite.start(() => '<!doctype html><iframe sandbox="allow-scripts" srcdoc="a"></iframe>');
    cluster = await ProcessCluster.start(1, ['--cors-origins', named(site.origin, 'reader.test')]);
    node = cluster.node('node01');
    browser = await FreshBrowser.start(['--no-proxy-server', '--host-resolver-rules=MAP *.test 127.0.0.1']);
    page = await browser.context.newPage();
  });

  afterAll(async () => {
    await browser.stop();
    await Promise.all([cluster.destroy(), site.stop()]);
  });

  it.each([
    ['another site', 'other.test', 'db.shop.test'],
    ['another subdomain', 'www.shop.test', 'db.shop.test'],
    ['another port', 'db.shop.test', 'db.shop.test'],
    ['another port of the loopback address', '127.0.0.1', '127.0.0.1'],
    ['a site that may read', 'reader.test', 'db.shop.test'],
  ])('a page of %s cannot write', async (_what, pageHost, nodeHost) => {
    await page.goto(named(site.origin, pageHost));
    await expectNoWrite(named(node.url, nodeHost));
  });

  it('a sandboxed frame, whose origin is null, cannot write', async () => {
    await page.goto(named(site.origin, 'other.test'));
    const [, frame] = page.frames();
    expect(await frame?.evaluate('origin')).toBe('null');
    await expectNoWrite(named(node.url, 'db.shop.test'), frame);
  });

  it('a page of the node writes', async () => {
    await page.goto(named(`${node.url}/livez`, 'db.shop.test'));
    expect(await send('', plain)).toBe(200);
  });

  describeWithNginx('behind nginx', () => {
    it.each([
      ['', preflighted],
      ['proxy_http_version 1.1; proxy_set_header Connection "";', preflighted],
      ['proxy_set_header Host $host;', preflighted],
      ['proxy_set_header Host $http_host;', [plain, ...preflighted]],
      ['proxy_set_header X-Forwarded-Host $http_host;', [plain, ...preflighted]],
    ])('with %j only pages of the proxy write', async (line, writes) => {
      const nginx = await Nginx.start(node.url, [line]);
      try {
        const base = named(nginx.url, 'proxy.test');
        await page.goto(`${base}/livez`);
        for (const write of writes) {
          expect(await send(base, write)).toBe(200);
        }
        const { body } = await node.json('/lease', { method: 'POST', body: '{"ttl":"1h"}' });
        const renewal = `/lease/${(body as { readonly lease: string }).lease}/keepalive`;
        expect(await page.evaluate(async (url) => (await fetch(url, { method: 'POST' })).status, renewal)).toBe(200);
        await page.goto(named(site.origin, 'proxy.test'));
        await expectNoWrite(base);
      } finally {
        await nginx.stop();
      }
    });
  });
});
