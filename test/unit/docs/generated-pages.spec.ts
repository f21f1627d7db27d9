import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { generatedPages } from '../../../scripts/generated-pages.js';

it.each(Object.entries(generatedPages))('%s is what npm run docs:make writes', async (file, make) => {
  expect(readFileSync(file, 'utf8')).toBe(await make());
});
