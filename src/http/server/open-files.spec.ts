import { expect, test } from '@jest/globals';
import { connectionsAllowed, readLimits } from './open-files.js';

test.each([
  ['Limit  Soft  Hard  Units\nMax open files            1024                 524288               files\n', 960],
  ['Max open files            20                   20                   files\n', 1],
  ['Max open files            unlimited            unlimited            files\n', Infinity],
  [null, Infinity],
])('the system allows connections as it allows open files (%#)', (limits, allowed) => {
  expect(connectionsAllowed(limits)).toBe(allowed);
});

test('the limits of this process can be read on Linux', () => {
  expect(readLimits()?.includes('Max open files') ?? false).toBe(process.platform === 'linux');
});
