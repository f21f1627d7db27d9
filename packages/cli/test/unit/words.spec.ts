import { expect, it } from '@jest/globals';
import { resolveAliases } from '../../src/command-aliases.js';

it.each([
  ['etcdctl', 'endpoint status --cluster -w table', 'status --output table'],
  ['etcdctl', 'endpoint --cluster=true health', 'status'],
  ['etcdctl', '--endpoints=host-01 endpoint health', '--endpoints=host-01 status'],
  ['etcdctl', '--endpoints host-01 -w json member list', '--endpoints host-01 --output json member list'],
  ['etcdctl', 'get app/ --prefix --keys-only', 'get app/ --prefix --keys-only'],
  ['etcdctl', 'get app/color --print-value-only --rev=41', 'get app/color --revision=41'],
  ['consul', 'kv get -recurse app/', 'get --prefix app/'],
  ['consul', '-http-addr=host-01:8091 kv get -keys app/', '--endpoints=host-01:8091 get --keys-only app/'],
  ['consul', 'operator raft transfer-leader', 'leader transfer'],
  ['nobody: what follows -- stays', 'lock nightly -- kv -w --rev 5', 'lock nightly -- kv -w --rev 5'],
  ['nobody: a key is no command', 'get kv', 'get kv'],
  ['nobody: a flag of a job stays', 'lock nightly ./job --cluster', 'lock nightly ./job --cluster'],
  ['nobody: a flag is no missing value', 'put a --print-value-only', 'put a --print-value-only'],
])('understands the words of %s: %s', (_program, theirs, ours) => {
  expect(resolveAliases(theirs.split(' '))).toEqual(ours.split(' '));
});
