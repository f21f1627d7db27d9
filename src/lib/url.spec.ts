import { expect, it } from '@jest/globals';
import { parseUrl } from './url.js';

it('parses a host with a Latin-1 character, also after V8 has optimized the call', () => {
  const hosts = new Set<string | undefined>();
  for (let count = 0; count < 100_000; count += 1) {
    hosts.add(parseUrl('https://b\u00fccher.example')?.host);
  }
  expect([...hosts]).toStrictEqual(['xn--bcher-kva.example']);
});

it('parses a relative address only with a base', () => {
  expect(parseUrl('b.json', 'https://schemas.test/a.json')?.href).toBe('https://schemas.test/b.json');
  expect(parseUrl('b.json')).toBeNull();
});
