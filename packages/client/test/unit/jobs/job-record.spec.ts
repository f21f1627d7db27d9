import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { padded, recordBytes, recordOf } from '../../../src/jobs/job-record.js';

const time = '2030-01-01T02:00:00.000Z';
const run = { dueAt: time, attempt: 1, manual: false, status: 'failed', startedAt: time, endedAt: time };
const record = { cron: '0 2 * * *', timeZone: 'UTC', nextDueAt: time, lastDueAt: time, owedSince: time };
const stored = (value: unknown): string => JSON.stringify(padded(recordOf(JSON.stringify(value))));

it('has the same size and is well-formed whatever the error and the host, and is stable once stored', async () => {
  const unit = fc.constantFrom('a', 'é', '😀', '"', '\n', '\u0000', '\ud800', '\udc00');
  const text = fc.option(fc.string({ unit, maxLength: 1200, size: 'max' }));
  await fc.assert(
    fc.property(text, text, (error, host) => {
      const json = stored({ ...record, run: { ...run, error, host } });
      expect(Buffer.byteLength(json)).toBe(recordBytes);
      expect(json).not.toMatch(/\\ud[89a-f]/);
      expect(JSON.stringify(padded(recordOf(json)))).toBe(json);
    }),
    { seed: 1, numRuns: 100 },
  );
});

it('cuts a long error between two characters', () => {
  const json = stored({ ...record, run: { ...run, error: '😀'.repeat(1_000_000) } });
  expect(recordOf(json).run?.error).toMatch(/^(?:😀){150,}…$/u);
});

it('keeps unknown members, and the beginning of an error beside a large one', () => {
  const json = stored({ ...record, note: 'x'.repeat(2000), run: { ...run, trace: 7, error: 'No paper.' } });
  expect(JSON.parse(json)).toMatchObject({ note: 'x'.repeat(2000), run: { trace: 7, error: 'No paper.' } });
});

it.each([
  ['2030-01-01T03:00:00+01:00', time],
  ['2030-01-01T02:00Z', time],
  ['2030-01-01T02:00:00', null],
  ['2030-13-01T02:00:00Z', null],
  ['0001-01-01T00:00:00Z', null],
  [Date.parse(time), null],
])('reads the time %p as %p', (nextDueAt, expected) => {
  expect(recordOf(JSON.stringify({ nextDueAt })).nextDueAt).toBe(expected);
});
