import { expect, it } from '@jest/globals';
import { formatTime } from './format.js';

it('names the time zone of a time', () => {
  expect(formatTime('2030-06-15T12:00:00Z')).toMatch(/^Jun 1[56], 2030.* \d\d:\d\d:00 [A-Z]{3}/);
});
