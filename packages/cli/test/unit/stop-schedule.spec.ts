import { expect, it } from '@jest/globals';
import { StopSchedule } from '../../src/job/stop-schedule.js';

type Step = readonly [nowMs: number, remainingMs: number, aborted?: boolean];

function after(...steps: readonly Step[]): Omit<StopSchedule, 'update'> {
  const schedule = new StopSchedule({ ttlMs: 10_000, graceMs: 20_000 });
  for (const [nowMs, remainingMs, aborted = false] of [[0, 9500] as Step, ...steps]) {
    schedule.update(nowMs, { remainingMs, signal: { aborted } });
  }
  const { isStopping, isLockLost, deadlineMs } = schedule;
  return { isStopping, isLockLost, deadlineMs };
}

it('without a renewal, the grace period ends with the lock', () => {
  expect(after([8499, 1001])).toEqual({ isStopping: false, isLockLost: false, deadlineMs: 9500 });
  expect(after([8500, 1000])).toEqual({ isStopping: true, isLockLost: true, deadlineMs: 9500 });
  expect(after([8500, 1000], [9500, 0, true]).deadlineMs).toBe(9500);
});

it('an interrupted job gets its whole grace period only if the lock is renewed', () => {
  expect(after([1000, 8500, true]).deadlineMs).toBe(9500);
  expect(after([1000, 8500, true], [7000, 9500, true], [14_000, 9500, true])).toEqual({
    isStopping: true,
    isLockLost: false,
    deadlineMs: 21_000,
  });
});

it('a late renewal does not make a success of a job that was stopped', () => {
  expect(after([8500, 1000], [8600, 9000]).isLockLost).toBe(true);
  expect(after([9600, 9000]).isLockLost).toBe(true);
});

it('a job whose lock was taken away gets half a second', () => {
  expect(after([3000, 0, true], [3400, 0, true])).toEqual({ isStopping: true, isLockLost: true, deadlineMs: 3500 });
});
