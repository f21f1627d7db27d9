import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Locator, Page } from 'playwright-core';
import { FreshBrowser, describeWithBrowser } from '../../support/browser/browser.js';
import { patienceMs } from '../../support/eventually.js';
import { read } from '../../support/http/http-client.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';

let cluster: ProcessCluster;
let follower: NodeProcess;
let leader: NodeProcess;
let browser: FreshBrowser;
let page: Page;
const asked: string[] = [];
const complaints: string[] = [];

/** The box of a request, opened and ready to be filled in. */
async function tryOut(operation: string): Promise<Locator> {
  const box = page.locator(`[id^="operations-"][id$="-${operation}"]`);
  await box.locator('.opblock-summary').click();
  return box;
}

/** Sends the request. @returns The status that the page shows. */
async function send(box: Locator): Promise<string> {
  await box.getByRole('button', { name: 'Execute' }).click();
  const status = await box.locator('.live-responses-table .response .response-col_status').textContent();
  return status?.trim() ?? '';
}

/** As {@link send}, with the body. */
async function execute(box: Locator): Promise<{ status: string; body: string }> {
  const status = await send(box);
  const body = await box.locator('.live-responses-table .highlight-code').locator('code, pre').first().textContent();
  return { status, body: body ?? '' };
}

function parameter(box: Locator, name: string): Locator {
  return box.locator(`tr[data-param-name="${name}"]`).locator('input, select');
}

async function shownParameters(box: Locator): Promise<(string | null)[]> {
  const rows = await box.locator('tr[data-param-name]').all();
  return Promise.all(rows.map((row) => row.getAttribute('data-param-name')));
}

async function renewLeases(): Promise<void> {
  const { leases } = (await leader.json('/lease')).body as { readonly leases: readonly { readonly lease: string }[] };
  await Promise.all(leases.map(({ lease }) => leader.json(`/lease/${lease}/keepalive`, { method: 'POST' })));
}

describeWithBrowser('the explorer of a follower', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(3);
    const roles = await cluster.roles(cluster.node('node01'));
    leader = roles.leader;
    follower = roles.followers[0] ?? leader;
    browser = await FreshBrowser.start();
    page = await browser.context.newPage();
    page.on('request', (request) => asked.push(request.url()));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('console', (message) => {
      if (message.type() === 'error') {
        complaints.push(message.text());
      }
    });
    await page.goto(`${follower.url}/docs`);
    await page.locator('.opblock').first().waitFor();
  });

  afterAll(async () => {
    await browser.stop();
    await cluster.destroy();
  });

  it('names the program, its version and every route', async () => {
    expect(await page.title()).toBe('raftdb');
    expect(await page.locator('.topbar').isVisible()).toBe(false);
    const { body } = await follower.json('/docs/openapi.json');
    const { info, paths } = body as {
      readonly info: { readonly version: string };
      readonly paths: Readonly<Record<string, object>>;
    };
    expect(await page.locator('.info .version').first().textContent()).toContain(info.version);
    const shown = await page.locator('.opblock-summary-path').allTextContents();
    expect(new Set(shown.map((path) => path.replaceAll('\u200b', '')))).toEqual(new Set(Object.keys(paths)));
  });

  it('opens with three steps, and lists data before administration', async () => {
    const introduction = await page.locator('.info .description, .info .info__description').first().innerText();
    expect(introduction.trim().split(/\n+/)).toEqual([
      expect.stringContaining('POST /key'),
      expect.stringContaining('GET /watch'),
      expect.stringContaining('root.'),
      'Conventions for all requests',
    ]);
    const tags = await page.locator('.opblock-tag > a').allTextContents();
    expect(tags).toEqual(['keys', 'locks', 'leases', 'schemas', 'usage', 'discovery', 'cluster', 'tokens', 'health']);
  });

  it.each([
    ['writeKeys', []],
    ['putKey', ['path']],
    ['incrementKey', ['path']],
    ['readKey', ['path']],
    ['listKeys', ['prefix']],
  ])('shows %s with its main fields on the screen of a laptop', async (operation, fields) => {
    const box = await tryOut(operation);
    const button = await box.getByRole('button', { name: 'Execute' }).boundingBox();
    expect(await shownParameters(box)).toEqual(fields);
    expect(Number(button?.y) + Number(button?.height) - Number((await box.boundingBox())?.y)).toBeLessThan(720);
    await box.locator('.opblock-summary').click();
  });

  it('unfolds the rest on request, and never hides a value that it sends', async () => {
    const box = await tryOut('deleteKey');
    await box.getByRole('button', { name: 'Show optional parameters' }).click();
    await parameter(box, 'If-Match').fill('"9"');
    await box.getByRole('button', { name: 'Hide optional parameters' }).click();
    expect(await send(box)).toBe('412');
    expect(await shownParameters(box)).toEqual(['path', 'If-Match']);
    const documented = box.locator('tr[data-code="412"]');
    expect(await documented.isVisible()).toBe(false);
    await box.getByRole('button', { name: 'Show documented responses' }).click();
    expect(await documented.innerText()).toContain('CONDITION_FAILED');
  });

  it('polls a watch whose wait was cleared, because it cannot show a stream', async () => {
    const box = await tryOut('watch');
    await parameter(box, 'wait').fill('');
    expect(await execute(box)).toMatchObject({ status: '200', body: expect.stringContaining('"synced"') });
  });

  it('writes a key, reads it back and shows the answers', async () => {
    const writing = await tryOut('writeKeys');
    await writing.locator('textarea').fill('{"foo": "bar", "app/db/url": {"port": 5432}}');
    expect(await execute(writing)).toMatchObject({ status: '200', body: expect.stringMatching(/"revision": 1\b/) });

    const reading = await tryOut('readKey');
    await parameter(reading, 'path').fill('app/db/url');
    await reading.getByRole('button', { name: 'Show optional parameters' }).click();
    await parameter(reading, 'level').selectOption('consistent');
    expect(await execute(reading)).toMatchObject({ status: '200', body: expect.stringContaining('5432') });
    expect(await reading.locator('.live-responses-table').textContent()).toContain(`raftdb-served-by: ${follower.id}`);

    // The other nodes have it too: the page spoke with the cluster, not with itself.
    expect(await read(leader, 'foo', 'consistent')).toBe('bar');
  });

  it('runs the examples of a transaction one after the other', async () => {
    const transacting = await tryOut('runTransaction');
    const examples = transacting.locator('.opblock-section-request-body .examples-select select');
    const names = await examples.locator('option').allTextContents();
    expect(names.length).toBeGreaterThan(3);
    for (const label of names) {
      await examples.selectOption({ label });
      const ran = { status: '200', body: expect.stringContaining('"succeeded": true') };
      expect([label, await execute(transacting)]).toEqual([label, ran]);
      await transacting.getByRole('button', { name: 'Clear' }).click();
    }
    expect(await read(leader, 'config/pool', 'consistent')).toBe(10);
  });

  it('shows what is wrong with a request, and the cluster', async () => {
    const putting = await tryOut('putKey');
    await parameter(putting, 'path').fill('foo');
    await putting.locator('textarea').fill('{');
    expect(await execute(putting)).toMatchObject({ status: '400', body: expect.stringContaining('INVALID_JSON') });

    const cluster = await execute(await tryOut('showCluster'));
    expect(cluster.body).toContain(`"leaderId": "${leader.id}"`);
    const { SCREENSHOT: file } = process.env;
    if (file !== undefined) {
      await page.screenshot({ path: file, fullPage: true });
    }
  });

  describe('the data operations that need no earlier id', () => {
    let keepalive: NodeJS.Timeout | undefined;

    beforeAll(async () => {
      await leader.json('/key/foo', { method: 'DELETE' });
      await page.goto(`${follower.url}/docs`);
      await page.locator('.opblock').first().waitFor();
      // On a busy machine the browser needs longer for one operation than the prefilled lock lasts.
      keepalive = setInterval(() => void renewLeases(), 5000);
    });

    afterAll(() => {
      clearInterval(keepalive);
    });

    it.each([
      ['keys', 12],
      ['locks', 3],
      ['leases', 2],
    ])(
      'run as they are prefilled, from top to bottom: %s',
      async (tag, count) => {
        const boxes = await page.locator(`.opblock[id^="operations-${tag}-"]`).all();
        const operations = (await Promise.all(boxes.map((box) => box.getAttribute('id'))))
          .map((id) => id?.split('-')[2] ?? '')
          .filter((name) => !['releaseLock', 'keepAlive', 'showLease', 'revokeLease'].includes(name));
        expect(operations).toHaveLength(count);
        for (const operation of operations) {
          const box = await tryOut(operation);
          expect([operation, await send(box)]).toEqual([operation, '200']);
          await box.locator('.opblock-summary').click();
        }
      },
      10 * patienceMs,
    );
  });

  it('has no reference into a path, since it resolves each one alone', async () => {
    const text = JSON.stringify((await follower.json('/docs/openapi.json')).body);
    expect(new Set(text.match(/(?<="\$ref":")[^/]*\/\w+/g))).toEqual(new Set(['#/components']));
  });

  it('loads nothing from anywhere else and has nothing to complain about', () => {
    const elsewhere = asked.filter((url) => !url.startsWith(`${follower.url}/`) && !url.startsWith('data:'));
    expect(elsewhere).toEqual([]);
    expect(asked.length).toBeGreaterThan(4);
    // What the browser says of the errors above.
    expect(complaints.filter((text) => !/400 \(Bad Request\)|412 \(Precondition Failed\)/.test(text))).toEqual([]);
  });
});
