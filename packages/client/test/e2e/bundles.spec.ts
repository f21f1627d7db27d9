import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';

const sharedClassesIn = (file: string) =>
  readFileSync(`packages/client/dist/${file}`, 'utf8').match(/^var Raftdb(Client|Error)\d* = class/gm) ?? [];

// With a second copy, Nest could not inject the client, and `instanceof` would fail.
it.each(['nestjs.js', 'nestjs.mjs'])('%s takes the classes of the client and its errors from index.js', (file) => {
  expect(sharedClassesIn('index.js')).toHaveLength(2);
  expect(sharedClassesIn(file)).toEqual([]);
});
