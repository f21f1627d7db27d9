import { expect, test } from '@jest/globals';
import { SimClock } from '../../tools/simulation/sim-clock.js';
import { Timeline } from '../../tools/simulation/timeline.js';

test('a clock jumps ahead and stands still, but never goes back', () => {
  const timeline = new Timeline();
  const clock = new SimClock(timeline, 2);
  const shown: number[] = [];
  const showAt = (atMs: number): void => {
    timeline.nowMs = atMs;
    shown.push(clock.nowMs());
  };
  showAt(10);
  clock.shift(-10);
  showAt(13);
  showAt(16);
  clock.shift(100);
  showAt(16);
  expect(shown).toEqual([20, 20, 22, 122]);
});
