import { expect, it } from '@jest/globals';
import { Permissions } from './permissions.js';

const permissions = new Permissions([
  { access: 'read', prefix: 'app/' },
  { access: 'write', prefix: 'app/own/' },
  { access: 'write', key: 'app/flag' },
  { access: 'read', key: 'rates' },
]);

it('shows each readable part once, narrowed by the filter', () => {
  expect(permissions.scope('')).toEqual({ prefixes: ['app/'], keys: ['rates'] });
  expect(permissions.scope('app/x')).toEqual({ prefixes: ['app/x'], keys: [] });
  expect(permissions.scope('other')).toEqual({ prefixes: [], keys: [] });
});

it('offers only the writes that a rule allows', () => {
  expect(['app/own/a', 'app/flag', 'app/flags', 'rates'].map((key) => permissions.canWrite(key))).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(permissions.writablePlace('app/')).toBe('app/own/');
});
