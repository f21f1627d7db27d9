import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { COMMAND_LINE_FLAGS } from '../../../src/raftd/process/heap-flags.js';

const words = ['node', ...COMMAND_LINE_FLAGS];
const node = words.join(' ');

it.each([
  ['package.json', `"start": "${node} --env-file=start.env dist/main.js"`],
  ['package.json', `"start:prod": "${node} dist/main.js"`],
  ['Dockerfile', `\nENTRYPOINT ["${words.join('", "')}", "dist/main.js"]\n`],
  ['docs/reference/platforms.md', `\`/usr/bin/${node}\``],
])('%s has the V8 options of a node: %j', (file, command) => {
  expect(readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8')).toContain(command);
});
