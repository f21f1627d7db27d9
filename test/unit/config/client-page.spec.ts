import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { clientPage } from '../../../scripts/client-page.js';

const page = readFileSync('packages/client/API.md', 'utf8');

it('packages/client/API.md is what the TSDoc says (npm run docs:make writes it)', async () => {
  expect(page).toBe(await clientPage());
});

it('no two headings of the page have the same anchor', () => {
  const headings = [...page.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading.toLowerCase());
  expect(headings).toEqual([...new Set(headings)]);
});

it('the page has inherited methods and options, and nothing internal', () => {
  const sections = page.split(/^### /m);
  expect(sections.find((section) => section.startsWith('WithLockOptions\n'))).toContain('`ttl?: string`');
  expect(sections.find((section) => section.startsWith('put\n'))).toContain('put(key: string');
  expect(page).not.toMatch(/@internal|@link|failsOverEarly|sendWrite/);
});

it.each(['README.md', 'API.md'])('every link of %s leads to a file of the packed client', (file) => {
  const targets = [...readFileSync(`packages/client/${file}`, 'utf8').matchAll(/\]\(([^)#]*)[^)]*\)/g)];
  expect(targets.map(([, path]) => path).filter((path) => path !== '' && path !== 'API.md')).toEqual([]);
});
