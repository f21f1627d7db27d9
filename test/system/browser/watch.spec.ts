import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { at } from '../../../src/shared/lib/assert.js';
import { FreshBrowser, describeWithBrowser } from '../../support/browser/browser.js';
import { readPage } from '../../support/documented-commands.js';
import { tryPut } from '../../support/http/http-client.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { WebSite } from '../../support/browser/web-site.js';

const keys = ['app/a', 'app/b', 'app/c', 'app/d'];
const documentedNodes = "['http://localhost:8091', 'http://localhost:8092', 'http://localhost:8093']";

let cluster: ProcessCluster;
let browser: FreshBrowser;
let named: WebSite;
let other: WebSite;
let page: Page;
/** Addresses of the nodes as the page gets them: it begins with the first. */
let nodes: string[] = [];
/** What the page has asked for, newest last. */
const asked: string[] = [];
/** Makes each value unique, so that a page that has missed changes never looks current. */
let changeCount = 0;

/** The example page, with the nodes of the test. */
function documentedPage(): string {
  const html = readPage('examples/browser/watch.html');
  expect(html).toContain(documentedNodes);
  return html.replace(documentedNodes, JSON.stringify(nodes));
}

/** The node that the page follows. */
function followed(): NodeProcess {
  const newest = asked.findLast((url) => url.includes('/watch?')) ?? '';
  return at(
    cluster.nodes.filter(({ url }) => newest.startsWith(url)),
    0,
  );
}

async function linesOf(id: string): Promise<string[]> {
  const text = (await page.locator(`#${id}`).textContent()) ?? '';
  return text === '' ? [] : text.split('\n');
}

/** The present keys as the page should show them. */
async function present(node: NodeProcess): Promise<string[]> {
  const { body } = await node.json('/key?prefix=app/&level=consistent');
  const { items } = body as { readonly items: readonly { readonly key: string; readonly value: unknown }[] };
  return items.map(({ key, value }) => `${key} = ${JSON.stringify(value)}`).sort();
}

/** Every change after a revision as the page should show it, by the histories of the keys. */
async function changesAfter(node: NodeProcess, since: number): Promise<string[]> {
  const found: { readonly revision: number; readonly line: string }[] = [];
  for (const key of keys) {
    const { body } = await node.json(`/key/${key}?history=true&limit=1000&level=consistent`);
    const { changes } = body as { readonly changes: readonly { readonly revision: number; readonly type: string }[] };
    found.push(...changes.map(({ revision, type }) => ({ revision, line: `${revision} ${type} ${key}` })));
  }
  const later = found.filter(({ revision }) => revision > since).sort((a, b) => a.revision - b.revision);
  return later.map(({ line }) => line);
}

/** Writes and deletes keys in turn, each until a node that runs acknowledges it. */
async function change(count: number): Promise<void> {
  for (let number = 0; number < count; number += 1) {
    const key = at(keys, number % keys.length);
    changeCount += 1;
    for (let attempt = 0, isDone = false; !isDone; attempt += 1) {
      const running = cluster.nodes.filter(({ pid }) => pid !== null);
      const node = at(running, attempt % running.length);
      isDone =
        number % 7 === 6
          ? (await node.json(`/key/${key}`, { method: 'DELETE' }).catch(() => null))?.status === 200
          : (await tryPut(node, key, `value ${changeCount}`, '3s')) === 'acknowledged';
    }
  }
}

/** What the page says of a promise that is rejected. */
function failureOf(expression: string): Promise<string> {
  return page.evaluate(`${expression}.then(() => 'nothing', String)`);
}

/** Waits until the page shows what is there. */
async function pageIsCurrent(): Promise<void> {
  const node = at(
    cluster.nodes.filter(({ pid }) => pid !== null),
    0,
  );
  const expected = (await present(node)).join('\n');
  await page.waitForFunction(`document.querySelector('#keys').textContent === ${JSON.stringify(expected)}`);
}

/** Changes keys while a node ends, and once more after that: this arrives through another node. */
async function changeWhile(end: Promise<unknown>): Promise<void> {
  await Promise.all([change(60), end]);
  await change(1);
  await pageIsCurrent();
}

describeWithBrowser('a page that follows changes', () => {
  beforeAll(async () => {
    [named, other] = await Promise.all([WebSite.start(documentedPage), WebSite.start(documentedPage)]);
    cluster = await ProcessCluster.start(3, ['--cors-origins', named.origin]);
    await change(5);
    const { leader, followers } = await cluster.roles(cluster.node('node01'));
    nodes = [...followers, leader].map(({ url }) => url);
    browser = await FreshBrowser.start();
    page = await browser.context.newPage();
    page.on('request', (request) => asked.push(request.url()));
    await page.goto(named.origin);
  });

  afterAll(async () => {
    await browser.stop();
    await Promise.all([cluster.destroy(), named.stop(), other.stop()]);
  });

  it('shows each change once while nodes are killed, and in the end what is there', async () => {
    await pageIsCurrent();
    const { revision: since } = await cluster.view(cluster.node('node01'));

    const { leader } = await cluster.roles(cluster.node('node01'));
    expect(followed()).not.toBe(leader);
    await changeWhile(leader.stop('SIGKILL'));
    leader.start();
    await leader.ready();

    const lost = followed();
    await changeWhile(lost.stop('SIGKILL'));
    expect(followed()).not.toBe(lost);
    lost.start();
    await lost.ready();

    const stopped = followed();
    await changeWhile(stopped.stop('SIGTERM'));
    expect(followed()).not.toBe(stopped);

    const truth = await changesAfter(followed(), since);
    expect(truth.length).toBeGreaterThanOrEqual(160);
    expect(await linesOf('changes')).toEqual(truth);
  });

  it('reads the keys anew after a restore, and goes on', async () => {
    const node = followed();
    const backup = await (await fetch(`${node.url}/backup`)).arrayBuffer();
    const saved = await present(node);
    await change(3);
    expect(await present(node)).not.toEqual(saved);
    expect(await node.json('/restore', { method: 'POST', body: backup })).toMatchObject({ status: 200 });
    expect(await present(node)).toEqual(saved);
    await pageIsCurrent();
    await change(4);
    await pageIsCurrent();
  });

  it('reads why it is refused, and cannot write', async () => {
    const { url } = followed();
    const { revision } = await cluster.view(followed());
    const missing = await page.evaluate(`fetch('${url}/key/none').then((answer) => answer.json())`);
    expect(missing).toMatchObject({ code: 'KEY_NOT_FOUND' });
    expect(await failureOf(`fetch('${url}/key/app/a', { method: 'PUT', body: '1' })`)).toContain('Failed to fetch');
    // A browser sends this one without a question, and hides the answer.
    await page.evaluate(`fetch('${url}/key', { method: 'POST', body: '{"app/a": 1}', mode: 'no-cors' })`);
    expect((await cluster.view(followed())).revision).toBe(revision);
  });

  it('reads nothing if its site is not named', async () => {
    const { url } = followed();
    await page.goto(other.origin);
    expect(await failureOf(`fetch('${url}/key/app/a')`)).toContain('Failed to fetch');
    const closed = `new Promise((resolve) => {
      const source = new EventSource('${url}/watch?initial=true');
      source.onmessage = source.onopen = () => resolve('open');
      source.onerror = () => resolve(source.readyState);
    })`;
    expect(await page.evaluate(closed)).toBe(2);
    expect([await linesOf('keys'), await linesOf('changes')]).toEqual([[], []]);
  });
});
