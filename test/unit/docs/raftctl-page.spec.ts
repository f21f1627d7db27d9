import { expect, it } from '@jest/globals';
import { blocksOf } from '../../support/documented-commands.js';

it('the help of raftctl fits 100 columns', () => {
  const lines = blocksOf('packages/cli/COMMANDS.md', { language: 'text' }).flatMap((block) => block.split('\n'));
  expect(lines.length).toBeGreaterThan(500);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});
