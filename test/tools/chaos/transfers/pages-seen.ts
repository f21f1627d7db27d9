import type { Page } from '../workload/reads.js';
import type { Finding } from '../workload/observation.js';
import { faultIn } from './accounts.js';

/** What was shown of the accounts, by revision: whoever shows a revision again shows the same. */
export class PagesSeen {
  private readonly pages = new Map<number, { readonly text: string; readonly seenBy: string }>();

  /** @param find - Told of each page that must not be. */
  constructor(private readonly find: (finding: Finding) => void) {}

  /** In the order of their revisions, as JSON. */
  get inOrder(): readonly { readonly revision: number; readonly text: string; readonly seenBy: string }[] {
    return [...this.pages]
      .map(([revision, page]) => ({ revision, ...page }))
      .sort((left, right) => left.revision - right.revision);
  }

  add({ revision, items, seenBy }: Page): void {
    const text = JSON.stringify(items);
    const first = this.pages.get(revision);
    if (first === undefined) {
      this.pages.set(revision, { text, seenBy });
      const fault = faultIn(items);
      if (fault !== null) {
        this.find({
          check: 'sum of the accounts',
          text: `${fault} at revision ${revision}, seen by ${seenBy}: ${text}`,
        });
      }
    } else if (first.text !== text) {
      const both = `${first.seenBy} showed ${first.text}, ${seenBy} showed ${text}`;
      this.find({ check: 'reads of the past', text: `revision ${revision} has two states: ${both}` });
    }
  }

  /** One key of a revision: it is as in the page, where that was seen. */
  addItem({ revision, items: [item], seenBy }: Page): void {
    const page = this.pages.get(revision);
    const text = JSON.stringify(item);
    if (page !== undefined && !page.text.includes(text)) {
      const both = `${page.seenBy} showed ${page.text}, ${seenBy} showed ${text}`;
      this.find({ check: 'reads of the past', text: `revision ${revision} has two states: ${both}` });
    }
  }
}
