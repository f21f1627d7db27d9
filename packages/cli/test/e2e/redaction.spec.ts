import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Environment } from '../../../../test/support/raftctl.js';

const pem = '-----BEGIN PRIVATE KEY-----\nhunter\n-----END PRIVATE KEY-----';
const token = `hunter${'x'.repeat(30)}`;

it.each<[string, readonly string[], RegExp, Environment?]>([
  ['a PEM as a value', ['put', 'a', pem], /raftctl put KEY -- VALUE/],
  ['a value like an option', ['kv', 'put', 'a', '--hunter'], /-- VALUE/],
  ['a value like -o', ['put', 'a', '-ohunter'], /--output.*text, table, json/],
  ['a value like -V', ['put', 'a', '-Vhunter'], /Put --/],
  ['a value like @FILE', ['kv', 'put', 'a', '@hunter'], /ENOENT.*without `kv`/],
  ['a value that is not JSON', ['put', 'a', '--json', 'hunter'], /not JSON/],
  ['a value in two words', ['put', 'a', 'hunter', 'two\nhunter'], /Expected 2 arguments but got 3\./],
  ['the value of an election', ['elect', 'a', '-hunter'], /elect NAME -- VALUE/],
  ['a PEM given to another command', ['get', 'a', pem], /unknown option/],
  ['a token after a misspelled option', ['ls', `--tokn=${token}`], /unknown option '--tokn'/],
  ['a token as a command', [token], /unknown command/],
  ['a token as a subcommand', ['token', token], /Available commands/],
  ['a token as a choice', ['token', 'require', token], /yes, no/],
  ['a token as its file', ['ls', '--token-file', token], /--token-file cannot be read: ENOENT/],
  ['a key as its file', ['ls'], /--key cannot be read/, { RAFTDB_KEY: pem }],
  ['a password in an address', ['ls', '--endpoints', 'me:hunter@127.0.0.1:x'], /not a valid endpoint/],
  ['an age key as a backup', ['restore', 'AGE-SECRET-KEY-1hunter'], /ENOENT/],
  ['a value as its file', ['put', 'a', `--file=${pem}`], /ENOENT/],
  ['a transaction as its file', ['txn', '{"then":[{"op":"put","key":"a","value":"hunter"}]}'], /ENOENT/],
])('refuses %s without printing it', async (...[, args, message, env]) => {
  const child = startIn(tmpdir(), args, { RAFTDB_ENDPOINTS: '127.0.0.1:1', ...env });
  child.stdin.end();
  const { code, out, errors } = await endOf(child);
  expect(errors).toMatch(message);
  expect(out + errors).not.toContain('unter');
  expect(code).not.toBe(0);
});
