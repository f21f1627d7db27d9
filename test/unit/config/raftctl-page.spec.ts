import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { raftctlPage } from '../../../scripts/raftctl-page.js';

it('packages/cli/COMMANDS.md is what the help says (npm run docs:make writes it)', async () => {
  expect(readFileSync('packages/cli/COMMANDS.md', 'utf8')).toBe(await raftctlPage());
});

it('the help of raftctl fits 100 columns', async () => {
  const blocks = [...(await raftctlPage()).matchAll(/^```text\n(.*?)^```/gms)];
  const lines = blocks.flatMap(([, block = '']) => block.split('\n'));
  expect(lines.length).toBeGreaterThan(500);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});

it.each(['README.md', 'COMMANDS.md'])('the %s of raftctl links only to files of its npm package', (page) => {
  const { files } = JSON.parse(readFileSync('packages/cli/package.json', 'utf8')) as { readonly files: string[] };
  const links = [...readFileSync(`packages/cli/${page}`, 'utf8').matchAll(/\]\(([^#)]+)/g)];
  expect([page, ...links.map(([, target = '']) => target)].filter((file) => !files.includes(file))).toEqual([]);
});
