import { expect, it } from '@jest/globals';
import { CronExpression } from '@nestjs/schedule';
import { CronTime } from 'cron';
import { Cron } from 'croner';
import * as fc from 'fast-check';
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

it.each([
  ['0 9 */1 * MON', ['01-07T09:00', '01-14T09:00']],
  ['0 9 1-31 * MON', ['01-07T09:00', '01-14T09:00']],
  ['0 9 5 * SUN-SAT', ['01-05T09:00', '02-05T09:00']],
  ['0 9 5 * MON', ['01-05T09:00', '01-07T09:00']],
  ['0 9 L * 1-7', ['01-31T09:00', '02-28T09:00']],
  ['10/45 * * * *', ['01-01T00:10', '01-01T00:55']],
  [' @Daily\n', ['01-02T00:00', '01-03T00:00']],
])('%j is due at %j', (cron, expected) => {
  expect(occurrences(cron, 'UTC', '2030-01-01T00:00Z', 2)).toEqual(expected);
});

function fieldFrom(min: number, max: number): fc.Arbitrary<string> {
  const [value, step] = [fc.integer({ min, max }), fc.integer({ min: 1, max: 5 })];
  const range = fc.tuple(value, value).map((ends) => ends.sort((a, b) => a - b).join('-'));
  const start = fc.oneof(fc.constantFrom('*', `${min}-${max}`, `${min + 1}-${max}`), value.map(String), range);
  const part = fc.oneof(
    start,
    fc.tuple(start, step).map((parts) => parts.join('/')),
  );
  return fc.array(part, { minLength: 1, maxLength: 2 }).map((parts) => parts.join(','));
}

const [sixty, hours, months] = [fieldFrom(0, 59), fieldFrom(0, 23), fieldFrom(1, 12)];

it('agrees with @Cron in UTC', async () => {
  // The days end at 28, or with the field, so that each expression occurs.
  const days = fc.oneof(fieldFrom(1, 28), fc.constantFrom('1-31', '2-31', '1-15,16-31'));
  const crons = fc.oneof(
    {
      weight: 1,
      arbitrary: fc.constantFrom(
        ...'yearly monthly weekly daily hourly minutely secondly weekdays weekends'
          .split(' ')
          .map((name) => `@${name}`),
      ),
    },
    {
      weight: 5,
      arbitrary: fc.tuple(sixty, sixty, hours, days, months, fieldFrom(0, 7)).map((fields) => fields.join(' ')),
    },
  );
  await fc.assert(
    fc.property(crons, fc.nat(365 * 86_400), (cron, seconds) => {
      const afterMs = Date.parse('2026-01-01T00:00Z') + seconds * 1000;
      const expected = new CronTime(cron, 'UTC').getNextDateFrom(new Date(afterMs), 'UTC').toMillis();
      expect(new Calendar(cron, 'UTC', nowMs).next(afterMs)).toBe(expected);
    }),
    { seed: 1, numRuns: 300 },
  );
});

it('gives all other expressions the meaning that Croner does, also when the clocks change', async () => {
  const times = fc.tuple(
    fc.constantFrom('0', '30', '0,30', '*/20', '0-59/20'),
    fc.constantFrom('2', '1-3', '2,14', '*'),
  );
  const days = fc.constantFrom(
    '* * *',
    '? * SUN',
    '27,31 * MON',
    'L * ?',
    '* * 0L',
    '25-31 * +SUN',
    '*/2 * SAT',
    '26W * 0#5',
  );
  const starts = fc.constantFrom('2030-03-30T22:00Z', '2030-10-26T22:00Z').map(Date.parse);
  await fc.assert(
    fc.property(times, days, starts, fc.nat(300), (time, day, startMs, minutes) => {
      const [cron, afterMs] = [`${time.join(' ')} ${day}`, startMs + minutes * 60_000];
      const plain = new Cron(cron, { timezone: 'Europe/Berlin', fixedTimeRule: 'no-wildcard' });
      expect(new Calendar(cron, 'Europe/Berlin', nowMs).next(afterMs)).toBe(
        plain.nextRun(new Date(afterMs))?.getTime(),
      );
    }),
    { seed: 1, numRuns: 200 },
  );
});

it('reads other whitespace and another case as the clean form', () => {
  expect(occurrences(' 0\t2 * jan mon\n', 'utc', '2030-01-01T00:00Z', 1)).toEqual(['01-07T02:00']);
});

it('finds the same latest occurrence as a walk through all of them', async () => {
  const crons = ['30 2 * * *', '*/20 * * * *', '0 30 1,2 * * *', '0 9 * * MON-FRI'];
  const starts = ['2030-03-29T00:00Z', '2030-10-25T00:00Z'].map(Date.parse);
  await fc.assert(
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
