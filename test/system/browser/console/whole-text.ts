import { expect } from '@jest/globals';
import type { ConsolePage } from '../../../support/browser/console-page.js';

/** Expects the first occurrence of each text in a table to be on one line, and not clipped. */
export async function expectWhole(tab: ConsolePage, texts: readonly string[]): Promise<void> {
  for (const text of texts) {
    await tab.page.getByRole('table').getByText(text).first().waitFor();
    const isWhole = await tab.page.evaluate<boolean>(`{
      const text = ${JSON.stringify(text)};
      const walker = document.createTreeWalker(document.querySelector('tbody'), NodeFilter.SHOW_TEXT);
      while (walker.nextNode() && !walker.currentNode.data.includes(text));
      const node = walker.currentNode;
      const range = new Range();
      range.setStart(node, node.data.indexOf(text));
      range.setEnd(node, range.startOffset + text.length);
      scrollBy(0, range.getBoundingClientRect().top - innerHeight / 2);
      const [{ right, top, height }, ...others] = range.getClientRects();
      others.length === 0 && document.elementFromPoint(right - 2, top + height / 2) === node.parentElement;
    }`);
    expect([text, tab.page.viewportSize()?.width, isWhole]).toEqual([text, tab.page.viewportSize()?.width, true]);
  }
}
