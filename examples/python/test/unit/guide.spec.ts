import { expect, test } from '@jest/globals';
import { blocksOf, readPage } from '../../../../test/support/documented-commands.js';

test('the guide shows all of the module that the system tests run, apart from its imports', () => {
  const blocks = blocksOf('docs/guides/other-languages.md', { language: 'python' });
  const shown = blocks.filter((block) => !block.startsWith('store =')).map((block) => block.trim());
  expect(`${shown.join('\n\n\n')}\n`).toBe(readPage('examples/python/raftdb.py').replace(/^.*?\n\n\n/s, ''));
});
