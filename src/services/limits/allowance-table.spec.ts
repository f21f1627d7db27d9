import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { AllowanceTable, clientsMax } from './allowance-table.js';

const limits = { requests: 10, watches: 1, 'lock-waits': 1 };

beforeEach(() => {
  jest.useFakeTimers();
});

afterEach(() => {
  jest.useRealTimers();
});

test('a client that offers ten times its rate gets one burst and its rate, however long it was idle', () => {
  const allowance = new AllowanceTable(limits, []).of('a');
  jest.advanceTimersByTime(3_600_000);
  let admitted = 0;
  for (let ms = 0; ms < 5050; ms += 10) {
    admitted += Number(allowance.takeRequest());
    jest.advanceTimersByTime(10);
  }
  expect(admitted).toBe(10 + 50);
});

test('surplus clients share one allowance until idle ones are forgotten, and busy ones are kept', () => {
  const table = new AllowanceTable(limits, [{ client: 'named', limit: 'watches', max: 7 }]);
  table.of('watcher').takeSlot('watches');
  table.of('waiter').takeSlot('lock-waits');
  for (let client = 0; client < clientsMax; client += 1) {
    table.of(String(client)).takeRequest();
  }
  expect(table.of('a')).toBe(table.of('b'));
  expect(table.of('named').limits).toEqual({ ...limits, watches: 7 });
  jest.advanceTimersByTime(1000);
  const busy = table.of('0');
  busy.takeRequest();
  expect(table.of('a')).not.toBe(table.of('b'));
  expect(table.of('0')).toBe(busy);
  expect(table.of('watcher').hasFreeSlot('watches')).toBe(false);
  expect(table.of('waiter').hasFreeSlot('lock-waits')).toBe(false);
});
