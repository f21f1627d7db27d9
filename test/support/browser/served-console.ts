import { expect } from '@jest/globals';

/** Checks that a node serves the built console: the page, its compressed assets and their licences. */
export async function expectConsole(nodeUrl: string): Promise<void> {
  const page = await fetch(`${nodeUrl}/ui`);
  const assets = (await page.text()).match(/\.\/assets\/[^"]+/g) ?? [];
  expect(assets).toContainEqual(expect.stringMatching(/\.js$/));
  for (const asset of assets) {
    for (const encoding of ['br', 'gzip']) {
      const response = await fetch(new URL(asset, page.url), { headers: { 'accept-encoding': encoding } });
      expect([asset, response.status, response.headers.get('content-encoding')]).toEqual([asset, 200, encoding]);
      expect(await response.text()).not.toBe('');
    }
  }
  expect(await (await fetch(`${nodeUrl}/ui/licences.txt`)).text()).toMatch(/^preact \S+ \(MIT\)$/m);
}
