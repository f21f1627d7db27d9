import { expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { isRevoked } from '../../../src/shared/rules/revoked-token.js';
import { endedTokenKeptMs } from '../../../src/state-machine/commands/auth-commands.js';
import { unbindLevel } from '../../../src/state-machine/index.js';
import type { AuthCommand, Token } from '../../../src/state-machine/index.js';
import { Driver } from './driver.js';

const digest = 'ab'.repeat(32);
const actor = { tokenId: 'root', tokenName: 'root' };
const rules = [{ access: 'admin' }] as const;

const create = (id: string, more: Partial<Token> = {}): AuthCommand => ({
  kind: 'rights',
  step: 'create',
  token: { id, name: id, digest, rules, endsMs: null, binding: { issuer: 'sso', subject: 'ada' }, ...more },
});
const remove = (id: string): AuthCommand => ({ kind: 'rights', step: 'remove', id });
const unbind = (id: string): AuthCommand => ({ kind: 'rights', step: 'unbind', id });
const expire: AuthCommand = { kind: 'rights', step: 'expire', nowMs: 5000 + endedTokenKeptMs };

function after(commands: readonly AuthCommand[], level = unbindLevel): Driver {
  const driver = new Driver(level);
  for (const command of [{ kind: 'rights', step: 'root', digest, replaces: false } as const, ...commands]) {
    expect(driver.apply(command, { actor })).toEqual({ kind: 'noted' });
  }
  return driver;
}

const idsIn = (driver: Driver): string[] =>
  [...driver.reloaded().peek().auth.tokens.all()]
    .filter(({ id }) => id !== 'root')
    .map((token) => (isRevoked(token) ? `${token.id} revoked` : token.id));

test.each<[string, AuthCommand[], string[]]>([
  ['the last token of a subject stays', [create('a'), remove('a')], ['a revoked']],
  ['a second revocation changes nothing', [create('a'), remove('a'), remove('a'), expire], ['a revoked']],
  ['one of two is deleted', [create('a'), create('b'), remove('a')], ['b']],
  [
    'one of those that expired stays',
    [create('a', { endsMs: 5000 }), create('b', { endsMs: 5000 }), expire],
    ['a revoked'],
  ],
  ['a new one replaces it', [create('a'), remove('a'), create('b')], ['b']],
  [
    'that of another issuer does not',
    [create('a'), remove('a'), create('b', { binding: { issuer: 'other', subject: 'ada' } })],
    ['a revoked', 'b'],
  ],
  ['unbinding deletes it', [create('a'), remove('a'), unbind('a')], []],
  ['unbinding needs no revocation', [create('a'), unbind('a')], []],
  ['that of a group is deleted', [create('a', { binding: { issuer: 'sso', group: 'ada' } }), remove('a')], []],
  ['one with a secret is deleted', [create('a', { binding: undefined }), remove('a')], []],
])('%s', (_what, commands, ids) => {
  expect(idsIn(after(commands))).toEqual(ids);
});

test('below the level, tokens are deleted as the last release does', () => {
  expect(
    idsIn(
      after([create('a'), create('b', { endsMs: 1 }), create('c', { endsMs: 5000 }), remove('a')], unbindLevel - 1),
    ),
  ).toEqual(['b revoked', 'c']);
  expect(idsIn(after([create('a'), remove('a'), create('b', { endsMs: 1 }), expire], unbindLevel - 1))).toEqual([]);
});

test('a revoked token permits no write that is already on its way, and cannot be changed', () => {
  const driver = after([create('a'), remove('a')]);
  const put = { kind: 'put', entries: [{ key: 'k', value: encodeText('1') }], condition: null } as const;
  expect(driver.apply(put, { actor: { tokenId: 'a', tokenName: 'sso:ada' } })).toEqual({ kind: 'unauthenticated' });
  expect(driver.apply({ kind: 'rights', step: 'change', id: 'a', rules }, { actor })).toEqual({
    kind: 'rightsRefused',
    reason: 'unknown',
  });
});
