import dns from 'node:dns';
import files from 'node:fs/promises';
import { afterEach, expect, it, jest } from '@jest/globals';
import { isConfirmedMissing, namesToQuery } from './direct-query.js';

afterEach(() => {
  jest.restoreAllMocks();
});

/** @param codes - By name and type. Anything else is NXDOMAIN, and null is an address. */
function confirms(codes: Readonly<Record<string, string | null>>, families = [4]) {
  jest.spyOn(files, 'readFile').mockResolvedValue('search shop.test cluster.test\n');
  jest.spyOn(dns.promises.Resolver.prototype, 'resolve').mockImplementation((name, type) => {
    const { [`${name} ${type}`]: code = 'ENOTFOUND' } = codes;
    return code === null ? Promise.resolve(['127.0.0.1']) : Promise.reject(Object.assign(new Error(code), { code }));
  });
  return isConfirmedMissing(
    'pod',
    families.map((family) => ({ address: '', family })),
  );
}

it.each([
  [{}, true],
  [{ 'pod.shop.test A': 'ENODATA' }, true],
  [{ 'pod AAAA': null }, true],
  [{ 'pod A': 'ETIMEOUT' }, false],
  [{ 'pod A': 'ECONNREFUSED' }, false],
  [{ 'pod.cluster.test A': 'ESERVFAIL' }, false],
  [{ 'pod.cluster.test A': null }, false],
])('after the responses %j, a name counts as missing: %s', async (codes, expected) => {
  expect(await confirms(codes)).toBe(expected);
});

it('asks for each family that the name had', async () => {
  expect(await confirms({ 'pod AAAA': 'ETIMEOUT' }, [4, 6])).toBe(false);
});

it.each([
  ['a', '', {}, ['a']],
  ['a', 'nameserver 127.0.0.1\nsearch .\n', {}, ['a']],
  ['a', '# search x\ndomain y\r\nsearch\tb  c. # d\r\n', {}, ['a', 'a.b', 'a.c.']],
  ['a', 'search b\ndomain c', {}, ['a', 'a.c']],
  ['a', 'search b', { LOCALDOMAIN: 'c d' }, ['a', 'a.c', 'a.d']],
  ['a.', 'search b', {}, ['a.']],
])('the name %s with the configuration %j and the variables %j is queried as %j', (name, text, env, expected) => {
  expect(namesToQuery(name, text, env)).toEqual(expected);
});
