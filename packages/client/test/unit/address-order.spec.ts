import { expect, it, jest } from '@jest/globals';
import { AddressOrder } from '../../src/transport/address-order.js';

/** Each letter is an address, and a capital one has IPv6. */
function next(order: AddressOrder, letters: string): string {
  const addresses = Array.from(letters, (address) => ({ address, family: /[A-Z]/.test(address) ? 6 : 4 }));
  return order
    .next(addresses)
    .map(({ address }) => address)
    .join('');
}

it('tries silent addresses in turn, however DNS orders them', () => {
  const order = new AddressOrder();
  expect(['abc', 'abc', 'bac', 'cba'].map((letters) => next(order, letters))).toEqual(['abc', 'bca', 'cab', 'abc']);
});

it.each([
  [200, 'abc'],
  [404, 'abc'],
  [401, 'bca'],
  [503, 'bca'],
])('after status %d from the first address, the order is %s', (status, expected) => {
  const order = new AddressOrder();
  next(order, 'abc');
  order.recordResponse('a', status);
  expect(next(order, 'abc')).toBe(expected);
});

it('leaves an address out of a burst for ten seconds after a 401', () => {
  jest.useFakeTimers();
  const order = new AddressOrder();
  const burst = () => Array.from({ length: 4 }, () => next(order, 'abc')[0]).join('');
  order.recordResponse('a', 401);
  expect(burst()).toBe('bcbc');
  jest.advanceTimersByTime(10_000);
  expect(burst()).toContain('a');
  jest.useRealTimers();
});

it('rotates within each family, and keeps the preferred one first', () => {
  const order = new AddressOrder();
  next(order, 'ABab');
  expect(next(order, 'ABab')).toBe('BAba');
});
