import { describe, expect, it } from '@jest/globals';
import type { Locator } from 'playwright-core';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster } from '../../../support/browser/console-cluster.js';
import type { ConsolePage } from '../../../support/browser/console-page.js';

const secret = { writeOnly: true };
const fieldOf = (tab: ConsolePage): Locator => tab.page.locator('.cm-content[aria-label="JSON Schema"]');

describeWithBrowser('schemas in the web console', () => {
  const cluster = new ConsoleCluster();
  const schemaOf = async (key: string): Promise<unknown> =>
    (await cluster.client.listSchemas()).find((each) => 'key' in each && each.key === key)?.schema;

  describe('concealment', () => {
    it('by a prefix also holds for a token that cannot read the schema, and is noticed in a copy', async () => {
      await cluster.client.putSchema({ prefix: 'secrets/' }, secret);
      await cluster.client.putMany({ 'secrets/db/password': 'hunter2', 'secrets/api': 'hunter3' });
      const { token } = await cluster.createToken('db', [{ prefix: 'secrets/db/', access: 'read' }]);
      const narrow = await cluster.open('keys?prefix=secrets/db/', token);
      expect(await narrow.column('Folder contents', 'Value')).toEqual(['concealed']);
      await narrow.follow('password');
      await narrow.button('Reveal').waitFor();
      const tab = await cluster.open('keys?prefix=secrets/db/');
      await tab.button('Copy').click();
      await tab.dialog.getByRole('textbox').fill('open');
      await tab.sees('writeOnly to prefix open/');
      await tab.auditEverywhere('schema-copy');
      await tab.dialog.getByRole('textbox').fill('secrets/copy');
      await tab.page.getByText('will be visible').waitFor({ state: 'hidden' });
    });

    it.each([
      ['key', 'keys?key=key/a'],
      ['history', 'keys?key=history/a&tab=history'],
      ['folder', 'keys?prefix=folder/'],
    ])('reaches an open %s with a poll, however little time has passed', async (name, route) => {
      await cluster.client.put(`${name}/a`, 'hunter2');
      const tab = await cluster.open(route);
      await (name === 'key' ? tab.value.waitFor() : tab.sees('hunter2'));
      await tab.stopClock();
      await cluster.client.putSchema({ key: `${name}/a` }, secret);
      await tab.sees('concealed');
      expect(await tab.page.content()).not.toContain('hunter2');
    });
  });

  it('warns before a schema refuses increments, and before its removal reveals and discards values', async () => {
    await cluster.client.increment('hits');
    const tab = await cluster.open('schemas?key=hits');
    await fieldOf(tab).fill(JSON.stringify(secret));
    await tab.button('Dry run').click();
    await tab.sees('Increments will be refused');
    await tab.auditEverywhere('schema-dry-run');
    await tab.button('Attach').press('Enter');
    await tab.dialog.getByText('Increments will be refused').waitFor();
    await tab.auditEverywhere('schema-side-effects');
    await tab.page.keyboard.press('Escape');
    await tab.dialog.waitFor({ state: 'hidden' });
    expect(await schemaOf('hits')).toBeUndefined();
    await tab.page.keyboard.press('Enter');
    await tab.button('Attach anyway').press('Enter');
    await tab.sees('Schema attached');

    await cluster.client.put('hits', 5);
    await tab.button('Remove schema').click();
    await tab.dialog.getByText('stop concealing').waitFor();
    await tab.dialog.getByText('lasting versions').waitFor();
    await tab.auditEverywhere('schema-remove');
    await tab.button('Remove').click();
    await tab.page.getByRole('table', { name: 'Schemas' }).or(tab.page.getByText('No schemas')).waitFor();
    expect(await schemaOf('hits')).toBeUndefined();
  });

  it.each([9, 10])('shows a concurrent change instead of overwriting or removing it, at level %i', async (level) => {
    const key = `shared${level}`;
    const tab = await cluster.open(`schemas?key=${key}`);
    if (level === 9) {
      await tab.page.route(
        ({ searchParams }) => searchParams.has('ifDigest') && !searchParams.has('dry-run'),
        (route) => route.fulfill({ status: 503, json: { code: 'UPGRADE_PENDING', detail: '' } }),
      );
    }
    await fieldOf(tab).fill('{"title": "mine"}');
    await cluster.client.putSchema({ key }, { title: 'second' });
    await tab.button('Attach').or(tab.button('Save')).click();
    await tab.dialog.getByText('second').waitFor();
    await tab.auditEverywhere('schema-conflict');
    await cluster.client.putSchema({ key }, secret);
    await tab.button('Overwrite').click();
    await tab.dialog.getByText('writeOnly').waitFor();
    await tab.button('Overwrite').click();
    await tab.dialog.getByText('stop concealing').waitFor();
    expect(await schemaOf(key)).toEqual(secret);
    await tab.button('Save anyway').click();
    await tab.sees('Schema attached');
    expect(await schemaOf(key)).toEqual({ title: 'mine' });

    await tab.button('Remove schema').click();
    await tab.dialog.waitFor();
    await cluster.client.putSchema({ key }, { title: 'third' });
    await tab.button('Remove').click();
    await tab.sees('so it was not removed');
    await tab.button('Cancel').click();
    await tab.sees('third');
    await tab.button('Remove schema').click();
    await tab.button('Remove').click();
    await tab.button('New schema').waitFor();
    expect(await schemaOf(key)).toBeUndefined();
  });

  it('loses no change that arrives between its dry run and its write', async () => {
    const tab = await cluster.open('schemas?key=raced');
    await tab.page.route('**/schema?key=*', async (route) => {
      if (!route.request().url().includes('dry-run')) {
        await cluster.client.putSchema({ key: 'raced' }, { title: 'theirs' });
      }
      await route.fallback();
    });
    await fieldOf(tab).fill('{}');
    await tab.button('Attach').click();
    await tab.button('discard your edit').click();
    await fieldOf(tab).getByText('theirs').waitFor();
    expect(await schemaOf('raced')).toEqual({ title: 'theirs' });
  });

  it('stores and shows a large integer with all its digits', async () => {
    const tab = await cluster.open('schemas?key=id');
    await fieldOf(tab).fill('{"const": 9007199254740993}');
    await tab.button('Attach').click();
    await tab.sees('Schema attached');
    expect(await schemaOf('id')).toEqual({ const: 9007199254740993n });
    expect(await fieldOf(tab).textContent()).toContain('9007199254740993');
    await tab.follow('All schemas');
    await tab.row('9007199254740993').waitFor();
  });
});
