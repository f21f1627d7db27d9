import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';

const page = readFileSync('packages/client/API.md', 'utf8');

it('no two headings of the API reference have the same anchor', () => {
  const headings = [...page.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading.toLowerCase());
  expect(headings).toEqual([...new Set(headings)]);
});

it('the API reference has inherited methods and options, and nothing internal', () => {
  const sections = page.split(/^### /m);
  expect(sections.find((section) => section.startsWith('WithLockOptions\n'))).toContain('`ttl?: string`');
  expect(sections.find((section) => section.startsWith('put\n'))).toContain('put(key: string');
  expect(page).not.toMatch(/@internal|@link|failsOverEarly|sendWrite/);
});
