import { expect, test } from '@jest/globals';
import { KeyValueStore } from '../../state-machine/index.js';
import { ExpirySchedule } from './expiry-schedule.js';

function mayExpireAt(timesMs: readonly number[]) {
  const time = new ExpirySchedule(new KeyValueStore(), 0);
  return timesMs.map((nowMs) => time.begin(nowMs));
}

test('a leader reads its sockets after a pause before anything expires', () => {
  expect(mayExpireAt([250, 1000, 1250, 2000])).toEqual([true, false, true, false]);
});

test('a leader that is paused before every check still lets things expire', () => {
  expect(mayExpireAt([650, 1300, 1950, 2600])).toEqual([false, true, false, true]);
});
