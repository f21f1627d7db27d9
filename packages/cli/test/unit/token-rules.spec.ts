import { expect, it } from '@jest/globals';
import type { TokenRule } from '../../../../src/shared/protocol/tokens.js';
import { rulesOf } from '../../src/token-rules.js';
import type { RuleFlags } from '../../src/token-rules.js';

it.each<[RuleFlags, string]>([
  [{ write: ['a/', 'tenants/1'] }, 'as in "tenants/1/", or add --literal'],
  [{ read: ['app/*'] }, 'not a wildcard'],
  [{ write: [''] }, '--write-all'],
  [{ read: [''], literal: true, writeAll: true }, '--read-all'],
  [{ literal: true }, 'at least one permission'],
])('refuses %j', async (flags, reason) => {
  await expect(rulesOf(flags)).rejects.toMatchObject({ exitCode: 2, message: expect.stringContaining(reason) });
});

it('takes literal prefixes and all keys by their own flags', async () => {
  expect(await rulesOf({ read: ['a', 'b*'], literal: true, readAll: true, writeAll: true })).toEqual([
    { access: 'read', prefix: 'a' },
    { access: 'read', prefix: 'b*' },
    { access: 'read', prefix: '' },
    { access: 'write', prefix: '' },
  ]);
});

it('lets a token keep or reduce a stored rule, but not extend it', async () => {
  const rules: TokenRule[] = [
    { access: 'read', prefix: 'a' },
    { access: 'write', prefix: 'b' },
    { access: 'write', key: 'c' },
  ];
  const stored = () => Promise.resolve(rules);
  expect(await rulesOf({ read: ['a', 'b'], write: ['b', 'new/'] }, stored)).toHaveLength(4);
  await expect(rulesOf({ write: ['a'] }, stored)).rejects.toThrow('--literal');
  await expect(rulesOf({ write: ['c'] }, stored)).rejects.toThrow('--literal');
});
