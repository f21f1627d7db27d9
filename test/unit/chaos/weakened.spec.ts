import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { weakenedBuilds } from '../../tools/chaos/weakened.js';

const patches = Object.entries(weakenedBuilds).flatMap(([name, build]) =>
  build.patches.map((patch) => ({ name, ...patch })),
);

test.each(patches)('the fault $name fits the code of $file', ({ file, from }) => {
  const source = readFileSync(new URL(`../../../src/${file.replace(/js$/, 'ts')}`, import.meta.url), 'utf8');
  expect(source.split(from)).toHaveLength(2);
});
