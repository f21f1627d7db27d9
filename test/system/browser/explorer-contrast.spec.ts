import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { findings, look, screens } from '../../support/browser/accessibility.js';
import { FreshBrowser, describeWithBrowser } from '../../support/browser/browser.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';

/**
 * Removes what keeps axe from measuring a text without lying behind it: the arrow of a list, the line under a tab, the
 * page under a dialog, and the edges of boxes that scroll. Any text that axe still cannot judge fails the test.
 */
const measurable = `
select { background-image: none !important }
.tab-item span::after { display: none }
body:has(.modal-ux) :is(.information-container, .opblock-tag-section, .models) { display: none }
* { max-height: none !important; transition: none !important; animation: none !important }`;

describeWithBrowser('the contrast of the explorer', () => {
  let cluster: ProcessCluster;
  let browser: FreshBrowser;

  beforeAll(async () => {
    cluster = await ProcessCluster.start(1);
    browser = await FreshBrowser.start();
  });

  afterAll(async () => {
    await browser.stop();
    await cluster.destroy();
  });

  describe.each(['light', 'dark'] as const)('in %s mode', (colorScheme) => {
    let page: Page;

    beforeAll(async () => {
      page = await browser.context.newPage();
      // Swagger UI reads the mode only once.
      await page.emulateMedia({ colorScheme });
      await page.goto(`${cluster.node('node01').url}/docs`);
      await page.locator('.opblock').first().waitFor();
      await page.addStyleTag({ content: measurable });
    });

    async function expectLegible(state: string, within: string): Promise<void> {
      for (const screen of screens) {
        await page.setViewportSize(screen);
        await page.evaluate(`document.querySelector('${within}').scrollIntoView()`);
        await look(page, `explorer-${state}-${colorScheme}-${screen.width}`);
        const found = await findings(page, { within, rule: 'color-contrast' });
        expect([screen.width, found]).toEqual([screen.width, []]);
      }
    }

    it('suffices in the list', () => expectLegible('list', 'body'));

    it.each(['put', 'post', 'get', 'head', 'patch', 'delete'])('suffices in %s, with a response', async (method) => {
      const box = page.locator(`.opblock-${method}`).first();
      await box.locator('.opblock-summary-control').click();
      await box.getByRole('button', { name: 'Execute' }).click();
      await box.locator('.live-responses-table').waitFor();
      for (const fold of await box.locator('.fold').all()) {
        await fold.press('Enter');
      }
      await expectLegible(method, `#${await box.getAttribute('id')}`);
      await box.locator('.opblock-summary-control').click();
    });

    it('suffices in the schemas', async () => {
      await page.locator('.models-control').click();
      await page.locator('.models').getByRole('button', { name: 'Expand all' }).first().click();
      await expectLegible('schemas', '.models');
    });

    it('suffices in the dialog behind Authorize', async () => {
      await page.locator('.auth-wrapper').getByRole('button', { name: 'Authorize' }).click();
      await expectLegible('authorize', '.modal-ux');
    });
  });
});
