import { readFile } from 'node:fs/promises';
import { expect } from '@jest/globals';
import type { Locator, Page, Route } from 'playwright-core';
import { patienceMs } from '../eventually.js';
import { findings, look, screens } from './accessibility.js';

/** A tab with the console, addressed by roles and labels. */
export class ConsolePage {
  /** Uncaught errors and violations of the content security policy. */
  readonly faults: string[] = [];
  readonly requests: string[] = [];

  constructor(readonly page: Page) {
    page.on('pageerror', (error) => this.faults.push(error.stack ?? error.message));
    page.on('request', (request) => this.requests.push(request.url()));
    page.on('console', (message) => {
      if (/Content.Security.Policy|Trusted/.test(message.text())) {
        this.faults.push(message.text());
      }
    });
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog').last();
  }

  get value(): Locator {
    return this.page.getByRole('textbox', { name: 'Value' });
  }

  get mode(): Locator {
    return this.page.getByLabel('Save as');
  }

  /** Waits for CodeMirror, and returns the lines that it shows. */
  async code(): Promise<string> {
    const lines = this.value.locator('.cm-line');
    await lines.first().waitFor();
    return (await lines.allTextContents()).join('\n');
  }

  /** Presses keys in the value field. */
  async press(...keys: string[]): Promise<void> {
    await this.value.focus();
    for (const key of keys) {
      await this.page.keyboard.press(key);
    }
  }

  /** Opens the upload dialog with a file, without saving it. */
  async upload(buffer: Buffer): Promise<void> {
    await this.button('Upload').click();
    await this.chooseFile(buffer);
  }

  async chooseFile(buffer: Buffer): Promise<void> {
    await this.dialog.locator('input[type=file]').setInputFiles({ name: 'file', mimeType: 'text/plain', buffer });
  }

  /** Clicks the last download button of that name. */
  async download(name = /^Download$/): Promise<{ readonly name: string; readonly bytes: Buffer }> {
    const started = this.page.waitForEvent('download');
    await this.page.getByRole('button', { name }).last().click();
    const download = await started;
    return { name: download.suggestedFilename(), bytes: await readFile(await download.path()) };
  }

  async signIn(token: string): Promise<void> {
    await this.page.getByLabel('Token', { exact: true }).fill(token);
    await this.page.keyboard.press('Enter');
  }

  async go(view: string, query: Record<string, string> = {}): Promise<void> {
    await this.page.evaluate(`location.hash = ${JSON.stringify(`#/${view}?${new URLSearchParams(query).toString()}`)}`);
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  async follow(name: string): Promise<void> {
    await this.page.getByRole('link', { name, exact: true }).click();
  }

  async sees(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).first().waitFor();
  }

  async hasHealth(title: string): Promise<void> {
    await this.page.getByRole('status', { name: 'Health' }).getByText(title, { exact: true }).waitFor();
  }

  entry(label: string): Locator {
    return this.page.getByRole('treeitem').filter({ has: this.page.getByText(label, { exact: true }) });
  }

  row(text: string): Locator {
    return this.page.getByRole('row').filter({ hasText: text });
  }

  /** Waits for a table, and returns the texts of one column. */
  async column(table: string, heading: string): Promise<string[]> {
    const cells = this.page.getByRole('table', { name: table }).locator(`[data-label="${heading}"]`);
    await cells.first().waitFor();
    return cells.allTextContents();
  }

  /** Saves a text, or the present edit, and confirms the review. */
  async save(text?: string): Promise<void> {
    if (text !== undefined) {
      await this.value.fill(text);
    }
    await this.button('Save').click();
    await this.confirm();
  }

  async confirm(): Promise<void> {
    await this.button('Save changes').click();
  }

  /** The next such request takes effect, but the page learns only that its outcome is unknown. */
  async loseResponseOf(url: string): Promise<void> {
    // A delay beyond the client's deadline ends its retries at once.
    const lost = { status: 504, headers: { 'retry-after': '60' }, json: { code: 'OUTCOME_UNKNOWN', detail: '' } };
    await this.interceptWrite(url, async (route) => {
      await route.fetch({ timeout: patienceMs });
      await route.fulfill(lost);
    });
  }

  /** Holds the next write to such a URL in the browser until `act` has finished. */
  async beforeWriteTo(url: string, act: () => Promise<void> | void): Promise<void> {
    await this.interceptWrite(url, async (route) => {
      await act();
      await route.fallback();
    });
  }

  /** A hidden tab stops polling. Showing a tab repeats every read at once. */
  async setHidden(isHidden: boolean): Promise<void> {
    await this.page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'))`);
  }

  /** Polling continues, but marks do not fade and requests are retried without a deadline. */
  async stopClock(): Promise<void> {
    await this.page.evaluate('{ const nowMs = performance.now(); performance.now = () => nowMs; } undefined');
  }

  /** Checks that nothing overflows sideways. Saves a screenshot if SCREENSHOTS names a folder. */
  look(state: string): Promise<void> {
    return look(this.page, state);
  }

  /** As {@link look} on every screen in both modes, with an {@link audit} of the dark phone and the light laptop. `check` runs on each. */
  async auditEverywhere(state: string, check?: () => Promise<void>): Promise<void> {
    const original = this.page.viewportSize();
    const audited = { dark: screens[0], light: screens[2] };
    for (const colorScheme of ['dark', 'light'] as const) {
      await this.page.emulateMedia({ colorScheme });
      for (const screen of screens) {
        await this.page.setViewportSize(screen);
        await check?.();
        const name = `${state}-${colorScheme}-${screen.width}`;
        await (screen === audited[colorScheme] ? this.audit(name) : this.look(name));
      }
    }
    await this.page.setViewportSize(original ?? audited.light);
  }

  /** As {@link look}, and axe must find no serious violation, and no text in the color of its background. */
  async audit(state: string): Promise<void> {
    await this.look(state);
    const faults = (await findings(this.page)).filter(({ doubt }) => doubt === null || doubt === 'equalRatio');
    expect([state, faults]).toEqual([state, []]);
  }

  private async interceptWrite(url: string, handle: (route: Route) => Promise<void>): Promise<void> {
    let isHandled = false;
    await this.page.route(url, (route) => {
      const request = route.request();
      // A request for the log time has no effect.
      if (isHandled || request.method() === 'GET' || request.headers()['raftdb-expiry'] === '0') {
        return route.fallback();
      }
      isHandled = true;
      return handle(route);
    });
  }
}
