import { expect, it } from '@jest/globals';
import { Calendar } from '../../../src/jobs/calendar.js';
import { recordOf } from '../../../src/jobs/job-record.js';
import { decide, withOutcome } from '../../../src/jobs/job-rules.js';

/** A time in January 2030, such as `02T03:00`. */
const at = (time: string): string => `2030-01-${time}:00.000Z`;
const rules = {
  calendar: new Calendar('0 2 * * *', 'UTC', 0),
  attempts: 2,
  retryMs: 60_000,
  deadlineMs: 7_200_000,
  host: 'a',
};
const owing = { nextDueAt: at('03T02:00'), lastDueAt: at('02T02:00'), owedSince: at('02T02:00') };
const runOf = (status: string, more = {}) => ({ dueAt: at('02T02:00'), attempt: 1, status, host: 'b', ...more });

function decisionAt(time: string, stored: object, isTriggered = false) {
  const record = recordOf(JSON.stringify(stored));
  return decide({ record, isTriggered, nowMs: Date.parse(at(time)) }, rules);
}

it('replaces an unfinished run by the latest occurrence, and keeps the start of the debt', () => {
  expect(decisionAt('05T03:00', { ...owing, run: runOf('retrying') }).record).toMatchObject({
    nextDueAt: at('06T02:00'),
    owedSince: at('02T02:00'),
    run: { dueAt: at('05T02:00'), attempt: 1, status: 'running', host: 'a' },
  });
});

it("applies the leader's schedule", () => {
  const { record } = decisionAt('02T01:00', { cron: '0 9 * * *', timeZone: 'Asia/Tokyo', nextDueAt: at('03T00:00') });
  expect(record).toMatchObject({ cron: '0 2 * * *', timeZone: 'UTC', nextDueAt: at('02T02:00'), run: null });
});

it('does not repeat an occurrence that a faster clock has started', () => {
  expect(decisionAt('02T01:58', { ...owing, run: runOf('succeeded') }).record.nextDueAt).toBe(at('03T02:00'));
});

it('lets no clock that is far ahead suppress a run, a retry or an alert', () => {
  const ahead = at('30T02:00');
  const run = runOf('retrying', { dueAt: ahead, endedAt: ahead });
  expect(decisionAt('02T01:00', { nextDueAt: ahead, lastDueAt: ahead, owedSince: ahead, run }).record).toMatchObject({
    nextDueAt: at('02T02:00'),
    owedSince: at('02T01:00'),
    run: { status: 'running', attempt: 2 },
  });
});

it.each([
  ['a crash costs an attempt', '02T02:10', runOf('running'), { status: 'retrying', attempt: 1, host: 'b' }],
  ['a crash of the last attempt is final', '02T02:10', runOf('running', { attempt: 2 }), { status: 'failed' }],
  ['an interruption costs none', '02T02:10', runOf('interrupted', { attempt: 2 }), { status: 'running', attempt: 2 }],
  ['a retry waits', '02T02:10', runOf('retrying', { endedAt: at('02T02:10') }), { status: 'retrying' }],
  [
    'a retry starts',
    '02T02:11',
    runOf('retrying', { endedAt: at('02T02:10'), error: 'x' }),
    { attempt: 2, error: null },
  ],
  ['a late retry is missed', '02T04:01', runOf('retrying', { error: 'x' }), { status: 'missed', error: 'x' }],
  ['a manual run has no deadline', '02T09:00', runOf('interrupted', { manual: true }), { status: 'running' }],
])('%s, and a trigger waits for it', (_what, time, run, expected) => {
  const { record, takesTrigger } = decisionAt(time, { ...owing, run }, true);
  expect([record, takesTrigger]).toMatchObject([{ ...owing, run: expected }, undefined]);
});

it('tells when the pause before a retry ends', () => {
  for (const run of [runOf('running'), runOf('retrying', { endedAt: at('02T02:10') })]) {
    expect(decisionAt('02T02:10', { ...owing, run }).retryAtMs).toBe(Date.parse(at('02T02:11')));
  }
});

it.each([
  ['02T02:10', {}, at('02T02:11')],
  ['02T02:10', { attempt: 2 }, null],
  ['02T04:00', {}, null],
  ['03T01:58', { manual: true }, at('03T01:59')],
  ['03T01:59', { manual: true }, null],
])('records for a failure at %s with %j that the retry is due at %p', (time, more, retryAt) => {
  const record = recordOf(JSON.stringify({ ...owing, run: runOf('running', more) }));
  const ended = withOutcome(record, { status: 'failed', error: 'x' }, Date.parse(at(time)), rules);
  expect(ended.run?.retryAt).toBe(retryAt);
});

it('drops the time of a retry that is missed, also if a client of 0.8.0 has kept it', () => {
  const stored = (status: string) => ({ ...owing, run: runOf(status, { retryAt: at('02T02:11') }) });
  const runs = [decisionAt('02T04:01', stored('retrying')).record.run, recordOf(JSON.stringify(stored('missed'))).run];
  expect(runs).toMatchObject(Array(2).fill({ status: 'missed', retryAt: null }));
});

it('misses an occurrence after its deadline, and owes it', () => {
  expect(decisionAt('02T04:01', { nextDueAt: at('02T02:00') }).record).toMatchObject({
    ...owing,
    run: { status: 'missed', dueAt: at('02T02:00'), host: null },
  });
});

it.each(['succeeded', 'failed', 'missed'])('starts a manual run after one that has %s', (status) => {
  const decision = decisionAt('02T12:00', { ...owing, run: runOf(status) }, true);
  expect(decision).toMatchObject({
    takesTrigger: true,
    record: { ...owing, run: { dueAt: at('02T12:00'), manual: true } },
  });
  expect(withOutcome(decision.record, { status: 'succeeded' }, 0, rules)).toMatchObject({ ...owing, owedSince: null });
});
