import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { TimeSlices } from '../../../src/services/call/time-slices.js';

describe('TimeSlices', () => {
  let nowMs = 0;
  beforeEach(() => {
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  });
  afterEach(() => {
    jest.restoreAllMocks();
  });

  /** The numbers of the steps, grouped by the turn of the event loop in which they ran. */
  async function turnsOf(count: number, work: () => void): Promise<number[][]> {
    const slices = new TimeSlices();
    const turns: number[][] = [];
    let turn: number[] | null = null;
    await new Promise<void>((resolve) => {
      for (let number = 0; number < count; number += 1) {
        slices.run(() => {
          if (turn === null) {
            turns.push((turn = []));
            setImmediate(() => (turn = null));
          }
          turn.push(number);
          work();
          if (number === count - 1) {
            resolve();
          }
        });
      }
    });
    return turns;
  }

  it('runs cheap steps in one turn', async () => {
    expect(await turnsOf(3, () => (nowMs += 1))).toEqual([[0, 1, 2]]);
  });

  it('continues in a later turn once a slice is spent', async () => {
    expect(await turnsOf(5, () => (nowMs += 6))).toEqual([[0, 1], [2, 3], [4]]);
  });

  it('works off a long queue of cheap steps in order', async () => {
    const endMs = nowMs + 20;
    const turns = await turnsOf(200, () => (nowMs = endMs));
    expect(turns.flat()).toEqual([...Array(200).keys()]);
    expect(turns.map(({ length }) => length)).toEqual([1, 64, 64, 64, 7]);
  });

  it('drops a canceled step', async () => {
    const slices = new TimeSlices();
    const canceled = jest.fn();
    slices.run(() => (nowMs += 20));
    slices.run(canceled);
    slices.cancel(canceled);
    await new Promise<void>((resolve) => {
      slices.run(resolve);
    });
    expect(canceled).not.toHaveBeenCalled();
  });
});

it.each([
  { stepMs: 100, urgentMs: 0, pauseMs: 50 },
  { stepMs: 100, urgentMs: 80, pauseMs: 80 },
  { stepMs: 100, urgentMs: Infinity, pauseMs: 150 },
  { stepMs: 900, urgentMs: Infinity, pauseMs: 300 },
  { stepMs: 20, urgentMs: Infinity, pauseMs: 10 },
])(
  'pauses $pauseMs ms after a step of $stepMs ms, with urgent work for $urgentMs ms',
  ({ stepMs, urgentMs, pauseMs }) => {
    jest.useFakeTimers({ now: 0, doNotFake: ['performance'] });
    let workMs = 0;
    const clock = jest.spyOn(performance, 'now').mockImplementation(() => Date.now() + workMs);
    try {
      const slices = new TimeSlices(() => Date.now() < urgentMs);
      let resumedMs = NaN;
      slices.run(() => (workMs = stepMs));
      slices.run(() => (resumedMs = Date.now()));
      jest.runAllTimers();
      expect(resumedMs).toBeCloseTo(pauseMs, -1);
    } finally {
      clock.mockRestore();
      jest.useRealTimers();
    }
  },
);
