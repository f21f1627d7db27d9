import { expect, test } from '@jest/globals';
import { listenAddressOf } from '../../src/proxy/listen-address.js';

test.each([
  ['127.0.0.2:8090', { host: '127.0.0.2', port: 8090 }],
  ['[::1]:8090', { host: '::1', port: 8090 }],
  ['HTTP://LocalHost:8090/', { host: '127.0.0.1', port: 8090 }],
  ['unix:/run/a.sock', { path: '/run/a.sock' }],
  ['unix:///run/a.sock', { path: '/run/a.sock' }],
  ['../a.sock', { path: '../a.sock' }],
  ['unix:8090', { path: './8090' }],
])('--listen %s', (text, address) => {
  expect(listenAddressOf(text)).toEqual(address);
});

test.each([
  '0.0.0.0:8090',
  '[::]:8090',
  ':8090',
  '8090',
  '192.0.2.1:8090',
  '127.0.0.1.test:8090',
  'localhost',
  'https://localhost:8090',
  '',
])('--listen %j is refused', (text) => {
  expect(() => listenAddressOf(text)).toThrow('takes a loopback address');
});

test('a path that the system would cut off is refused', () => {
  expect(() => listenAddressOf(`/${'x'.repeat(110)}`)).toThrow('at most 103 bytes');
});
