import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';
import { expect, it } from '@jest/globals';
import { projectFiles } from '../../support/project-files.js';

it('every spec has a name and a folder that put it in a tier', () => {
  const listing = execFileSync(process.execPath, ['node_modules/jest/bin/jest.js', '--listTests', '--json']);
  const inTiers = (JSON.parse(listing.toString()) as string[]).map((path) => relative('.', path));
  const specs = projectFiles().filter((file) => /([.-]spec|\.test)\.[cm]?[jt]sx?$/.test(file));
  expect(inTiers.sort()).toEqual(specs.sort());
});
