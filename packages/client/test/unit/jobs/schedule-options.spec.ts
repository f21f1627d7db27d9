import { expect, it } from '@jest/globals';
import { RaftdbClient } from '../../../src/client.js';

const valid = { cron: '0 2 * * *', timeZone: 'UTC' };

function scheduleWith(name: unknown, options: unknown, work: unknown = () => undefined): () => unknown {
  return () => new RaftdbClient('127.0.0.1:1').schedule(name as never, options as never, work as never);
}

it.each([
  [{ cron: undefined }, 'It needs cron and timeZone'],
  [{ timeZone: undefined }, 'It needs cron and timeZone'],
  [{ timeZone: '' }, 'The time zone "" is unknown'],
  [{ timeZone: 'Europe/Bonn' }, 'The time zone "Europe/Bonn" is unknown. Use an IANA name'],
  [{ timezone: 'UTC' }, 'no option timezone'],
  [{ cron: '0 2 * *' }, 'It takes five fields, or six'],
  [{ cron: '0 0 2 * * * 2040' }, 'It takes five fields, or six'],
  [{ cron: '@reboot' }, "'0 2 * * *' is every day"],
  [{ cron: '2040-01-01T02:00:00 * * * *' }, 'It takes five fields, or six'],
  [{ cron: '0 24 * * *' }, 'Invalid value for hour: 24'],
  [{ cron: '/5 * * * *' }, 'Use wildcard (*/step)'],
  [{ disabled: 'false' }, 'disabled must be true or false'],
  [{ cron: '0 2 30 2 *' }, 'never occurs'],
  [{ attempts: 0 }, 'attempts must be an integer above 0'],
  [{ retryMs: '1m' }, 'retryMs must be a number'],
  [{ deadlineMs: 0 }, 'deadlineMs must be a number above 0'],
  [{ ttl: '30' }, 'ttl must be a duration with a unit'],
  [{ ttl: '500ms' }, 'ttl must be between 1s and 365d'],
  [{ value: new Map() }, 'Map'],
])('refuses %p at once, and names the job', (wrong, message) => {
  const schedule = scheduleWith('jobs/report', { ...valid, ...wrong });
  expect(schedule).toThrow(message);
  expect(schedule).toThrow('The job "jobs/report" cannot be scheduled.');
});

it('refuses a wrong name and missing work', () => {
  expect(scheduleWith('', valid)).toThrow('Use a name such as jobs/report');
  expect(scheduleWith('jobs/report/', valid)).toThrow('without a slash');
  expect(scheduleWith(undefined, valid)).toThrow('must be a string');
  expect(scheduleWith('jobs/report', valid, null)).toThrow('must be the function');
});
