import { join } from 'node:path';
import { expect } from '@jest/globals';
import axe from 'axe-core';
import type { Page } from 'playwright-core';

/** A phone, a tablet and a laptop. */
export const screens = [
  { width: 360, height: 740 },
  { width: 800, height: 1000 },
  { width: 1366, height: 768 },
] as const;

/** Checks that nothing overflows sideways. Saves a screenshot if SCREENSHOTS names a folder. */
export async function look(page: Page, state: string): Promise<void> {
  if (process.env.SCREENSHOTS !== undefined) {
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${state}.png`), caret: 'initial' });
  }
  expect([state, await page.evaluate('document.documentElement.scrollWidth > innerWidth')]).toEqual([state, false]);
}

/** An element that breaks a rule of axe. */
export interface Finding {
  readonly rule: string;
  readonly html: string;
  readonly summary: string | undefined;
  /** Why axe could not decide, such as `bgGradient`; null for a violation. */
  readonly doubt: string | null;
}

interface AxeScope {
  /** A selector. */
  readonly within?: string;
  readonly rule?: string;
}

/** The serious violations, and the texts whose contrast axe leaves undecided. */
export async function findings(page: Page, { within = 'html', rule }: AxeScope = {}): Promise<Finding[]> {
  if (await page.evaluate('typeof axe === "undefined"')) {
    await page.evaluate(axe.source);
  }
  const options: axe.RunOptions = {
    resultTypes: ['violations', 'incomplete'],
    preload: false,
    runOnly: rule,
    selectors: false,
  };
  const { violations, incomplete } = await page.evaluate<Pick<axe.AxeResults, 'violations' | 'incomplete'>>(
    `axe.run(${JSON.stringify(within)}, ${JSON.stringify(options)})
      .then(({ violations, incomplete }) => ({ violations, incomplete }))`,
  );
  return [
    ...violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .flatMap(({ id, nodes }) => nodes.map((node) => findingOf(id, node, null))),
    ...incomplete
      .filter(({ id }) => id === 'color-contrast')
      .flatMap(({ id, nodes }) => nodes.map((node) => findingOf(id, node, doubtOf(node)))),
  ];
}

function findingOf(rule: string, { html, failureSummary }: axe.NodeResult, doubt: string | null): Finding {
  return { rule, html, summary: failureSummary, doubt };
}

function doubtOf({ any: [check] }: axe.NodeResult): string {
  return (check?.data as { readonly messageKey?: string } | null | undefined)?.messageKey ?? 'unknown';
}
