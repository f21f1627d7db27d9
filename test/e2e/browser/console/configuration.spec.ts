import { describe, expect, it } from '@jest/globals';
import { rawJson } from '../../../../packages/client/src/index.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, mebibyte, numbered } from '../../../support/browser/console-cluster.js';

describeWithBrowser('configuration in the web console', () => {
  const cluster = new ConsoleCluster();
  const putAll = (keys: string[], value: unknown) => cluster.client.putMany(keys.map((key) => [key, value] as const));

  describe('a folder', () => {
    it('lists shortened values, in pages', async () => {
      await cluster.exactClient.putMany({
        'shop/db/pool': 1,
        'shop/id': rawJson('9007199254740993'),
        'shop/note': '<b>'.repeat(100),
      });
      await cluster.client.put('shop/logo', new Uint8Array(3));
      await putAll(numbered('shop/z', 47), null);
      const tab = await cluster.open('keys?prefix=shop/');
      expect((await tab.column('Folder contents', 'Value')).slice(0, 5)).toEqual([
        'Folder',
        '9007199254740993',
        'Bytes (3 B)',
        `"${'<b>'.repeat(39)}<b… (300 B)`,
        'null',
      ]);
      await tab.auditEverywhere('folder');
      await tab.button('Next').click();
      await tab.follow('z00046');
      expect(await tab.value.inputValue()).toBe('null');
    });

    it('stops loading large values', async () => {
      for (const key of numbered('large/', 4)) {
        await cluster.client.put(key, 'x'.repeat(0.75 * mebibyte));
      }
      const tab = await cluster.open('keys?prefix=large/');
      expect((await tab.column('Folder contents', 'Value')).slice(2)).toEqual([
        expect.stringContaining('(768 KiB)'),
        'Not loaded',
      ]);
      expect(tab.requests.filter((url) => url.includes('00003'))).toEqual([]);
      await tab.look('folder-large');
    });

    it('is searched in steps, within what the token can read', async () => {
      await putAll([...numbered('a/', 20_000), 'a/0/Pool', 'a/z/POOL', 'b/pool', 'c/spool', 'pool'], 0);
      const scopes = [{ prefix: 'a/' }, { prefix: 'c/' }, { key: 'pool' }, { key: 'pool-absent' }];
      const { token } = await cluster.createToken(
        'reader',
        scopes.map((scope) => ({ ...scope, access: 'read' })),
      );
      const tab = await cluster.open('keys', token);
      await tab.page.getByLabel('Search keys').fill('pOOl');
      await tab.button('Search').click();
      await tab.sees('1 match in the first 20,000 names');
      await tab.sees('Names after a/19998 have not been searched');
      await tab.audit('name-search');
      await tab.button('Search the next 20,000').click();
      await tab.sees('4 matches in 20,004 names');
      expect(await tab.column('Matches', 'Key')).toEqual(['a/0/Pool', 'a/z/POOL', 'c/spool', 'pool']);
    });

    it('is copied atomically, and beyond the limit is moved only with consent', async () => {
      await putAll([...numbered('stage/', 65), 'staged'], 1);
      const tab = await cluster.open('keys?prefix=stage/');
      await tab.button('Copy').click();
      await tab.dialog.getByRole('textbox').fill('prod');
      await tab.button('Copy folder').click();
      await tab.page.getByRole('heading', { name: 'prod/' }).waitFor();
      const { items } = await cluster.client.page('prod');
      expect([items.length, new Set(items.map((item) => item.modRevision)).size]).toEqual([65, 1]);
      await tab.button('Move').click();
      await tab.dialog.getByRole('textbox').fill('old');
      await tab.button('Move folder').click();
      await tab.sees('too large to move atomically');
      await tab.audit('move-refused');
      expect(await cluster.client.count('old/')).toBe(0);
      await tab.dialog.getByLabel('Allow several steps').check();
      await tab.button('Move folder').click();
      await tab.page.getByRole('heading', { name: 'old/' }).waitFor();
      expect([await cluster.client.count('prod/'), await cluster.client.count('old/')]).toEqual([0, 65]);
    });
  });

  it.each([
    ['key', 'm/one', 'm/one', 'archive/one'],
    ['folder', 'team/n/', 'team/n/two', 'archive/n/two'],
  ])(
    'moves the %s %s into a destination that ends with a slash, and shows the new name first',
    async (kind, name, key, moved) => {
      await cluster.client.put(key, key);
      const tab = await cluster.open(`keys?${kind === 'key' ? 'key' : 'prefix'}=${name}`);
      await tab.button('Move').press('Enter');
      await tab.dialog.getByRole('textbox').fill('archive/');
      await tab.row(key).getByText(moved).waitFor();
      await tab.auditEverywhere(`move-${kind}`);
      await tab.page.keyboard.press('Enter');
      await tab.dialog.waitFor({ state: 'detached' });
      expect(await cluster.client.get(moved)).toBe(key);
    },
  );

  it('creates no key with the bare name of its folder', async () => {
    const tab = await cluster.open('keys?prefix=bare/');
    await tab.button('New key').click();
    await tab.value.fill('1');
    await tab.button('Create key').click();
    await tab.sees('This is the name of a folder');
    expect(await cluster.client.count('bare/')).toBe(0);
  });

  it('moves a key over another only with consent, and reports an unknown outcome', async () => {
    await cluster.exactClient.putMany({ from: rawJson('1.0'), to: 2 });
    const tab = await cluster.open('keys?key=from');
    await tab.button('Move').click();
    await tab.dialog.getByRole('textbox').fill('to');
    await tab.button('Move key').click();
    await tab.sees('already exists');
    await tab.dialog.getByLabel('Overwrite').check();
    await tab.loseResponseOf('**/txn*');
    await tab.button('Move key').click();
    await tab.sees('This key does not exist');
    await tab.sees('The outcome is unknown');
    expect(await cluster.textOf('to')).toBe('1.0');
  });

  describe('a schema', () => {
    // The console's client treats members named `value` specially.
    const schema = { properties: { value: { maximum: 100 } } };

    it('is tried, attached, edited and removed', async () => {
      await putAll(numbered('limits/', 101), { value: 200 });
      const tab = await cluster.open('schemas');
      const field = tab.page.locator('.cm-content[aria-label="JSON Schema"]');
      await tab.button('New schema').click();
      await tab.dialog.getByRole('textbox').fill('limits/');
      await tab.button('Continue').click();
      await field.fill('{"type": "int"}');
      await tab.button('Attach').click();
      await tab.sees('The schema cannot be used');
      await field.fill(JSON.stringify({ ...schema, minimun: 1 }));
      await tab.button('Dry run').click();
      await tab.sees('Dry run: 100 violations in the first 100 values');
      await tab.page.getByRole('status').getByText('minimun').waitFor();
      await tab.auditEverywhere('schema-report');
      await tab.button('Check more').click();
      await tab.sees('101 violations in 101 values');
      expect(await tab.row('limits/00000').textContent()).toContain('/valuemaximum');
      expect(await cluster.client.listSchemas()).toEqual([]);
      await tab.follow('limits/00000');
      await tab.value.waitFor();
      await tab.page.goBack();
      await tab.button('Attach').click();
      await tab.sees('Schema attached: 100 violations');
      await tab.page.getByLabel('Nested').check();
      await tab.button('Save').click();
      await tab.sees('Schema attached: 0 violations');
      expect(await cluster.client.listSchemas()).toEqual([
        { prefix: 'limits/', nested: true, digest: expect.any(Number), schema: { ...schema, minimun: 1 } },
      ]);
      await tab.follow('All schemas');
      await tab.row('nested').waitFor();
      await tab.audit('schemas');
      await tab.follow('prefix limits/');
      await tab.button('Remove schema').click();
      await tab.button('Remove').click();
      await tab.sees('No schemas');
    });

    it('refuses a save with path and rule, which keeps the edit', async () => {
      await cluster.client.put('flags/rollout', { value: 1 });
      for (const scope of [{ prefix: 'flags/' }, { key: 'flags/roll' }]) {
        await cluster.client.putSchema(scope, schema);
      }
      const { token } = await cluster.createToken('flags', [{ prefix: 'flags/', access: 'write' }]);
      const tab = await cluster.open('keys?key=flags/rollout', token);
      await tab.code();
      await tab.save('{"value": 101}');
      expect(await tab.page.getByRole('alert').textContent()).toMatch(/breaks a schema(?=.*\/value)(?=.*maximum)/);
      await tab.audit('schema-violation');
      await tab.page.getByRole('link', { name: 'Schema for' }).click();
      await tab.sees('"maximum": 100');
      await tab.sees('Only an admin can change');
      await tab.page.goBack();
      expect([await tab.code(), await cluster.client.get('flags/rollout')]).toEqual(['{"value": 101}', { value: 1 }]);
    });
  });
});
