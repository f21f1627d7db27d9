import { expect, it } from '@jest/globals';
import { rawJson } from '../../../../packages/client/src/index.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, insecureHost, mebibyte, rootToken } from '../../../support/browser/console-cluster.js';
import { withPrefixProxy } from './prefix-proxy.js';

const yaml = '# Billing service\nserver:\n  host: "db-01"\n  port: 5432\nfeatures:\n  - invoices\n  - refunds\n';
const pem = `-----BEGIN CERTIFICATE-----\n${`${'MIIBszCCAVmgAwIB'.repeat(4)}\n`.repeat(6)}-----END CERTIFICATE-----\n`;

describeWithBrowser('texts in the web console', () => {
  const cluster = new ConsoleCluster();

  it('shows YAML and PEM on their own lines, in both themes and on a phone', async () => {
    await cluster.client.putMany({ 'etc/billing': yaml, 'etc/ca.pem': pem.replaceAll('\n', '\r\n') });
    const tab = await cluster.open('keys?key=etc/billing');
    await tab.page.locator('.tok-propertyName', { hasText: 'server' }).waitFor();
    expect([await tab.code(), await tab.mode.inputValue()]).toEqual([yaml, 'yaml']);
    await tab.auditEverywhere('yaml');
    await tab.entry('ca.pem').click();
    await tab.sees('CRLF line endings');
    expect([await tab.code(), await tab.mode.inputValue()]).toEqual([pem, 'text']);
    await tab.auditEverywhere('pem');
    // The numbers stay beside their lines when these wrap.
    await tab.page.setViewportSize({ width: 360, height: 740 });
    await tab.page.evaluate(`new Promise((resolve) => {
      const [number, line] = ['.cm-gutterElement:nth-child(3)', '.cm-line'].map((each) => document.querySelector(each));
      new ResizeObserver(() => number.offsetHeight > 2 * line.offsetHeight && resolve()).observe(number);
    })`);
    await tab.look('wrapped');
  });

  it.each([
    ['LF', 'one\ntwo\nthree\n', 'one\ntwo!\nnew\nthree\n'],
    ['CRLF and a BOM', '\uFEFFone\r\ntwo\r\nthree', '\uFEFFone\r\ntwo!\r\nnew\r\nthree'],
    ['CR', 'one\rtwo\rthree\r\r', 'one\rtwo!\rnew\rthree\r\r'],
    ['mixed endings', 'one\r\ntwo\nthree\rfour\r\n', 'one\r\ntwo!\nnew\r\nthree\rfour\r\n'],
    [
      'control characters',
      '\0\x1B \n\0\t\u2028\u00A0\uFFFF😀x\n\x7F\x85',
      '\0\x1B \n\0\t\u2028\u00A0\uFFFF😀x!\nnew\n\x7F\x85',
    ],
  ])('changes only what was edited in a text with %s', async (key, text, saved) => {
    await cluster.client.put(key, text, { ttl: '1h' });
    const tab = await cluster.open(`keys?key=${key}`);
    await tab.code();
    await tab.press('Control+a', 'Delete', 'Control+z', 'Control+Home', 'ArrowDown', 'End', '!', 'Enter');
    await tab.press('n', 'e', 'w', 'Control+Enter');
    await tab.confirm();
    await tab.sees('Saved as revision');
    expect(await cluster.client.getItem(key)).toMatchObject({ value: saved, remainingMs: expect.any(Number) });
  });

  it('keeps the escapes of a text when only its expiry changes', async () => {
    const json = '"\\u00e9\\u000a\\/"';
    await cluster.exactClient.put('escaped', rawJson(json));
    const tab = await cluster.open('keys?key=escaped');
    await tab.page.getByLabel('Expiry').selectOption('never');
    await tab.button('Save').click();
    await tab.sees('The key will never expire');
    await tab.confirm();
    await tab.sees('Saved as revision');
    expect(await cluster.textOf('escaped')).toBe(json);
  });

  it('compares texts by lines and names changed endings, in the history and in a conflict', async () => {
    await cluster.client.put('compared', yaml);
    await cluster.client.put('compared', yaml.replace('5432', '6432').replace('features:', '$&\r').trimEnd());
    const tab = await cluster.open('keys?key=compared&tab=history');
    await tab.row('6432').waitFor();
    expect(await tab.page.locator('td.added').allTextContents()).toEqual([
      '  port: 6432',
      'features:CRLF',
      '  - refundsno newline',
    ]);
    await tab.auditEverywhere('text-diff');
    await tab.follow('Value');
    await tab.code();
    await tab.press('Control+Home', 'x');
    await tab.press('Control+s');
    await cluster.client.put('compared', yaml);
    await tab.confirm();
    await tab.button('Overwrite').waitFor();
    await tab.dialog.locator('td.added').getByText('x', { exact: true }).waitFor();
    expect(await tab.dialog.locator('td.added').count()).toBe(4);
    await tab.audit('text-conflict');
  });

  it('edits a text of 1 MiB, and compares it with one that shares no line', async () => {
    const lines = (word: string): string =>
      Array.from({ length: 80_000 }, (_, index) => `${word}${index}${index % 9 === 0 ? '\r\n' : '\n'}`).join('');
    await cluster.client.put('long', lines('old: '));
    await cluster.client.put('long', lines('new: '));
    const tab = await cluster.open('keys?key=long');
    await tab.code();
    await tab.press('Control+End', 'z', 'Control+s');
    await tab.confirm();
    await tab.sees('Saved as revision');
    expect((await cluster.client.get('long')) === `${lines('new: ')}z`).toBe(true);
    await tab.follow('History');
    await tab.sees('79,994 unchanged lines');
    await tab.page
      .getByRole('button', { name: /^Revision/ })
      .nth(1)
      .click();
    await tab.sees('Show more (79,700 lines left)');
  });

  it('says where JSON is invalid and saves it as text, and only warns of invalid YAML', async () => {
    await cluster.client.put('typed', { pool: 1 });
    const tab = await cluster.open('keys?key=typed');
    await tab.value.fill('{\n  "pool": 1\n  "host": "a"\n}');
    await tab.button('Save').click();
    await tab.sees('comma expected at line 3, column 3');
    await tab.auditEverywhere('json-error');
    await tab.button('Save as text').click();
    await tab.confirm();
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('typed')).toBe('{\n  "pool": 1\n  "host": "a"\n}');
    await tab.mode.selectOption('yaml');
    await tab.value.fill('a: 1\nb: 2\na: 3\n');
    await tab.sees('At line 3, column 1: Map keys must be unique');
    await tab.audit('yaml-warning');
    await tab.save();
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('typed')).toBe('a: 1\nb: 2\na: 3\n');
  });

  it('changes the type of a value only on request, and says so first', async () => {
    await cluster.client.put('percent', '10');
    const tab = await cluster.open('keys?key=percent');
    await tab.mode.selectOption('text');
    expect([await tab.value.inputValue(), await tab.button('Save').isDisabled()]).toEqual(['10', true]);
    await tab.mode.selectOption('json');
    await tab.sees('Saving changes the type from string to JSON');
    await tab.save();
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('percent')).toBe(10);
  });

  it('creates a string by the mode, or after the offer to save it as text', async () => {
    const tab = await cluster.open('keys');
    await tab.button('New key').click();
    await tab.page.getByLabel('Name').fill('new/chosen');
    await tab.mode.selectOption('yaml');
    await tab.value.fill('42');
    await tab.auditEverywhere('new-text');
    await tab.button('Create key').click();
    await tab.button('Delete key').waitFor();
    await tab.button('New key').click();
    await tab.page.getByLabel('Name').fill('new/offered');
    await tab.dialog.getByRole('textbox', { name: 'Value' }).fill('blue');
    await tab.button('Create key').click();
    await tab.button('Save as text').click();
    await tab.entry('offered').waitFor();
    await tab.page.reload();
    expect([await tab.value.inputValue(), await tab.mode.inputValue()]).toEqual(['blue', 'text']);
    expect([await cluster.client.get('new/chosen'), await cluster.client.get('new/offered')]).toEqual(['42', 'blue']);
  });

  it('keeps a text that is too large, and says what to do', async () => {
    await cluster.client.put('full', `${'x'.repeat(mebibyte - 4)}\n`);
    const tab = await cluster.open('keys?key=full');
    await tab.code();
    await tab.press('Control+End', 'y', 'Control+s');
    await tab.confirm();
    await tab.sees('Nothing was changed. The limit is');
    await tab.entry('full').getByText('unsaved').waitFor();
    await tab.look('too-large');
  });

  it.each([
    ['discard your edit', 'theirs\n'],
    ['Overwrite', 'base\nx'],
  ])('leaves no draft after a conflict that ends with "%s"', async (button, text) => {
    await cluster.client.put(button, 'base\n');
    const tab = await cluster.open(`keys?key=${button}`);
    await tab.code();
    await tab.press('Control+End', 'x');
    await cluster.client.put(button, 'theirs\n');
    await tab.sees('changed in the meantime');
    await tab.press('Control+Enter');
    await tab.button(button).click();
    await tab.dialog.waitFor({ state: 'detached' });
    await tab.button('Save').waitFor();
    await tab.value.blur();
    await tab.page.getByText('changed in the meantime').waitFor({ state: 'detached' });
    expect([await tab.code(), await tab.button('Save').isDisabled()]).toEqual([text, true]);
  });

  it('does not bring a discarded edit back by undo', async () => {
    await cluster.client.put('undone', 'base\n');
    const tab = await cluster.open('keys?key=undone');
    await tab.code();
    // Moving the cursor ends the undo step.
    await tab.press('Control+End', 'x', 'Control+Home');
    await tab.button('Discard').click();
    await tab.press('Control+z');
    expect(await tab.code()).toBe('base\n');
  });

  it('loads CodeMirror on demand under a path prefix, hands it the cursor, and lets Tab leave it', async () => {
    await cluster.client.putMany({ 'lazy/flag': true, 'lazy/text': 'a\nb' });
    await withPrefixProxy({ nodeUrl: cluster.url, prefix: '/db' }, async (port) => {
      const tab = await cluster.visit(`http://${insecureHost}:${port}/db/ui/#/keys?key=lazy/flag`);
      await tab.signIn(rootToken);
      expect(await tab.value.inputValue()).toBe('true');
      expect(tab.requests.flatMap((url) => /([a-z-]+)-[\w-]{8}\.js$/.exec(url)?.[1] ?? [])).toEqual([
        'index',
        'data-views',
      ]);
      const requested = new Promise<() => Promise<void>>((resolve) => {
        void tab.page.route('**/code-editor-*.js', (route) => {
          resolve(() => route.continue());
        });
      });
      await tab.entry('text').click();
      const respond = await requested;
      await tab.press('Control+Home', '1');
      await respond();
      await tab.code();
      await tab.page.keyboard.type('2');
      expect(await tab.code()).toBe('12a\nb');
      await tab.page.keyboard.press('Tab');
      await tab.page.getByLabel('Expiry').and(tab.page.locator(':focus')).waitFor();
      await tab.press('Control+f');
      await tab.page.keyboard.type('b');
      await tab.page.locator('.cm-searchMatch').waitFor();
      await tab.audit('search');
    });
  });

  it('edits a text exactly when CodeMirror fails to load', async () => {
    await cluster.client.put('plain', '\uFEFFa\r\n\0b\nc\r\n');
    const tab = await cluster.open('keys');
    await tab.page.route('**/code-editor-*', (route) => route.abort());
    await tab.entry('plain').click();
    await tab.sees('Syntax highlighting did not load');
    await tab.press('Control+Home', 'x', 'Control+Enter');
    await tab.confirm();
    await tab.sees('Saved as revision');
    expect(await cluster.client.get('plain')).toBe('\uFEFFxa\r\n\0b\nc\r\n');
    await tab.audit('plain-field');
  });
});
