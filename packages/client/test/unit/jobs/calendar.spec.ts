import { expect, it } from '@jest/globals';
import { CronExpression } from '@nestjs/schedule';
import fc from 'fast-check';
import { Calendar } from '../../../src/jobs/calendar.js';

const nowMs = Date.parse('2030-01-01T00:00:00Z');

function occurrences(cron: string, timeZone: string, after: string, count: number): string[] {
  const calendar = new Calendar(cron, timeZone, nowMs);
  let ms = Date.parse(after);
  return Array.from({ length: count }, () => new Date((ms = calendar.next(ms))).toISOString().slice(5, 16));
}

it.each([
  ['a skipped time runs when the gap ends', '30 2 * * *', '2030-03-30T12:00Z', ['03-31T01:00', '04-01T00:30']],
  ['so does one of a list', '30 2,14 * * *', '2030-03-30T20:00Z', ['03-31T01:00', '03-31T12:30']],
  ['a repeated time runs once', '30 2 * * *', '2030-10-26T12:00Z', ['10-27T00:30', '10-28T01:30']],
  ['an hourly job runs in both repeated hours', '30 * * * *', '2030-10-27T00:00Z', ['10-27T00:30', '10-27T01:30']],
])('when the clocks change, %s', (_what, cron, after, expected) => {
  expect(occurrences(cron, 'Europe/Berlin', after, 2)).toEqual(expected);
});

it('accepts every CronExpression of Nest', () => {
  const calendars = Object.values(CronExpression).map((cron) => new Calendar(cron, 'UTC', nowMs));
  expect(calendars.filter((calendar) => !(calendar.next(nowMs) > nowMs))).toEqual([]);
});

it('reads other whitespace and another case as the clean form', () => {
  expect(occurrences(' 0\t2 * jan mon\n', 'utc', '2030-01-01T00:00Z', 1)).toEqual(['01-07T02:00']);
});

it('finds the same latest occurrence as a walk through all of them', () => {
  const crons = ['30 2 * * *', '*/20 * * * *', '0 30 1,2 * * *', '0 9 * * MON-FRI'];
  const starts = ['2030-03-29T00:00Z', '2030-10-25T00:00Z'].map(Date.parse);
  fc.assert(
    fc.property(fc.constantFrom(...crons), fc.constantFrom(...starts), fc.nat(4 * 86_400_000), (cron, fromMs, ms) => {
      const calendar = new Calendar(cron, 'Europe/Berlin', nowMs);
      let walkedMs = fromMs;
      while (calendar.next(walkedMs) <= fromMs + ms) {
        walkedMs = calendar.next(walkedMs);
      }
      expect(calendar.latest({ fromMs, untilMs: fromMs + ms })).toBe(walkedMs);
    }),
    { seed: 1, numRuns: 40 },
  );
});

it('finds the latest of a billion occurrences', () => {
  expect(new Calendar('* * * * * *', 'UTC', nowMs).latest({ fromMs: 0, untilMs: nowMs + 999 })).toBe(nowMs);
});
