import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { rawJson } from '../../../../packages/client/src/index.js';
import { describeWithBrowser } from '../../../support/browser/browser.js';
import { ConsoleCluster, mebibyte, rootToken } from '../../../support/browser/console-cluster.js';
import { withPrefixProxy } from './prefix-proxy.js';

const png = Buffer.from('89504e470d0a1a0a0000000d49484452'.repeat(100), 'hex');
const texts = fc.string({
  unit: fc.oneof(fc.constantFrom('\r', '\n', '\0', '"', '\\'), fc.string({ unit: 'binary' })),
});
const files = [
  ...['', '\uFEFFa\r\nb', ' {"a": 1.0}\n', '"quoted"', '<script>alert(1)</script>'].map((text) => Buffer.from(text)),
  Buffer.alloc(mebibyte, 0xfe),
  // Valid UTF-8 that exceeds the limit only by its escapes.
  Buffer.alloc(mebibyte, '\n'),
  ...(await fc.sample(fc.uint8Array({ size: 'large' }), { seed: 1, numRuns: 6 })).map((bytes) => Buffer.from(bytes)),
  ...(await fc.sample(texts, { seed: 1, numRuns: 6 })).map((text) => Buffer.from(text)),
];

describeWithBrowser('files in the web console', () => {
  const cluster = new ConsoleCluster();
  const raw = async (key: string, body?: Buffer): Promise<Buffer> => {
    const headers = { authorization: `Bearer ${rootToken}` };
    const response = await fetch(`${cluster.url}/key/${key}?raw=true`, {
      headers,
      ...(body && { method: 'PUT', body }),
    });
    expect(response.ok).toBe(true);
    return Buffer.from(await response.arrayBuffer());
  };

  it('uploads what HTTP returns, byte for byte', async () => {
    const tab = await cluster.open('keys?key=up');
    for (const [index, file] of files.entries()) {
      await tab.upload(file);
      await tab.button('Save file').click();
      await tab.dialog.waitFor({ state: 'detached' });
      expect([index, (await raw('up')).equals(file)]).toEqual([index, true]);
      await tab.page
        .locator('.facts div')
        .getByText(`Version${index + 1}`, { exact: true })
        .waitFor();
    }
  });

  it('downloads what HTTP stored, byte for byte', async () => {
    const tab = await cluster.open('keys');
    for (const [index, file] of files.entries()) {
      await raw(`down/${index}.html`, file);
      await tab.go('keys', { key: `down/${index}.html` });
      await tab.page.getByRole('heading', { name: `${index}.html` }).waitFor();
      const { name, bytes } = await tab.download();
      expect([name, bytes.equals(file)]).toEqual([`${index}.html`, true]);
    }
  });

  it('creates a key from a file, shows its bytes, and restores them from the history', async () => {
    const tab = await cluster.open('keys?prefix=img/');
    await tab.button('New key').click();
    await tab.chooseFile(png);
    await tab.sees('The file is saved as bytes');
    // Dismissing the file chooser must not close the dialog.
    await tab.page.locator('input[type=file]').dispatchEvent('cancel');
    await tab.audit('new-file');
    await tab.button('Create key').click();
    await tab.sees('000000  89 50 4e 47 0d 0a 1a 0a 00 00 00 0d 49 48 44 52  .PNG........IHDR');
    await tab.sees('1,600 bytes');
    await tab.auditEverywhere('bytes');
    await tab.page.getByLabel('Expiry').selectOption('ttl');
    await tab.page.getByLabel('Time to live', { exact: true }).fill('1h');
    await tab.save();
    await tab.sees('Saved as revision');
    await tab.upload(Buffer.from(png.with(1001, 0x41)));
    await tab.button('Save file').click();
    await tab.dialog.waitFor({ state: 'detached' });
    await tab.follow('History');
    await tab.row('0003e8  00 41').waitFor();
    await tab.auditEverywhere('bytes-diff');
    expect((await tab.download(/^Download revision/)).bytes).toEqual(png);
    await tab.page.getByRole('button', { name: 'Roll back to' }).first().click();
    await tab.button('Roll back').click();
    await tab.dialog.waitFor({ state: 'detached' });
    expect(await raw('img/file')).toEqual(png);
    expect(await cluster.client.getItem('img/file')).toMatchObject({ version: 4, remainingMs: expect.any(Number) });
  });

  it('keeps a JSON value JSON, and overwrites only the revision that it shows', async () => {
    const text = '{"2": 12345678901234567890, "1": 1.0}';
    await cluster.exactClient.put('config', rawJson(text));
    const tab = await cluster.open('keys?key=config');
    await tab.upload((await tab.download()).bytes);
    await tab.sees('The values are identical');
    await cluster.client.put('config', { theirs: true });
    await tab.button('Save file').click();
    await tab.row('theirs').waitFor();
    await tab.auditEverywhere('upload-conflict');
    expect(await cluster.client.get('config')).toEqual({ theirs: true });
    await tab.button('Save file').click();
    await tab.dialog.waitFor({ state: 'detached' });
    expect(await cluster.textOf('config')).toBe(text);
  });

  it.each([
    ['{"a": 1}\n', 'exact', '"{\\"a\\": 1}\\n"'],
    ['{"a": 1}\n', 'json', '{"a": 1}'],
    ['\ufeff{"a": 1}', 'json', '{"a": 1}'],
  ])(
    'asks whether %j replaces a JSON value as a string or loses bytes, and stores it as %s',
    async (file, type, text) => {
      await cluster.client.put('margin', {});
      const tab = await cluster.open('keys?key=margin');
      await tab.upload(Buffer.from(file));
      await tab.sees('A JSON value does not keep the whole file');
      expect(await tab.button('Save file').isDisabled()).toBe(true);
      await tab.auditEverywhere('upload-choice');
      await tab.dialog.getByLabel('Save as').selectOption(type);
      await tab.button('Save file').click();
      await tab.dialog.waitFor({ state: 'detached' });
      expect(await cluster.textOf('margin')).toBe(text);
    },
  );

  it('uploads to a key that a proxy would change in a path', async () => {
    await withPrefixProxy({ nodeUrl: cluster.url, prefix: '/db' }, async (port) => {
      const tab = await cluster.visit(`http://127.0.0.1:${port}/db/ui/#/keys?key=/rooted`);
      await tab.signIn(rootToken);
      await tab.upload(png);
      await tab.button('Save file').click();
      await tab.sees('1,600 bytes, of which');
      expect((await tab.download()).bytes).toEqual(png);
    });
    expect(await cluster.client.get('rooted')).toBeUndefined();
  });

  it('explains a file that is too large, a pending upgrade and a lost response', async () => {
    const tab = await cluster.open('keys?key=refused');
    await tab.upload(Buffer.alloc(17 * mebibyte));
    await tab.sees('The file is too large for a value: 17 MiB');
    await tab.chooseFile(Buffer.alloc(8 * mebibyte, 0xff));
    await tab.button('Save file').click();
    await tab.sees('The value is too large');
    await tab.look('file-too-large');
    const pending = { status: 503, json: { code: 'UPGRADE_PENDING', detail: 'The cluster is at level 5.' } };
    await tab.page.route('**/key/refused?raw=true', (route) => route.fulfill(pending), { times: 1 });
    await tab.chooseFile(png);
    await tab.button('Save file').click();
    await tab.sees('Not available until the upgrade is complete');
    await tab.loseResponseOf('**/key/refused?raw=true');
    await tab.button('Save file').click();
    await tab.sees('The outcome is unknown');
    await tab.button('Save file').click();
    await tab.sees('It already has your value');
  });

  it('lets a read-only token view and download, but not change', async () => {
    await raw('shared/logo', png);
    await raw('shared/notes', Buffer.from('a\nb'));
    const { token } = await cluster.createToken('reader', [{ prefix: 'shared/', access: 'read' }]);
    const tab = await cluster.open('keys?key=shared/logo', token);
    expect((await tab.download()).bytes).toEqual(png);
    await tab.entry('notes').click();
    await tab.code();
    await tab.press('x', 'Enter', 'Backspace', 'Delete');
    expect(await tab.code()).toBe('a\nb');
    expect(await tab.page.getByRole('region', { name: 'Selection' }).locator('button, select').allInnerTexts()).toEqual(
      ['Download'],
    );
    await tab.audit('read-only');
  });
});
