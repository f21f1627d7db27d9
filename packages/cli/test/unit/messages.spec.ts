import { expect, it } from '@jest/globals';
import { sourceTexts } from '../../../../test/support/operations/source-texts.js';
import { RaftdbError } from '../../../client/src/index.js';
import type { ErrorFacts } from '../../../client/src/errors.js';
import { exitCodes, failureOf } from '../../src/exit-codes.js';
import { inCommands } from '../../src/server-texts.js';

it.each<[string, ErrorFacts, keyof typeof exitCodes]>([
  ['a lock that was lost', { code: 'LOCK_LOST', status: null }, 'refused'],
  ['a lock that somebody else holds', { code: 'LOCKED', status: 409 }, 'refused'],
  ['a full disk', { code: 'STORAGE_FULL', status: 507 }, 'refused'],
  ['members that are too old', { code: 'UPGRADE_PENDING', status: 503 }, 'refused'],
  ['no such key', { code: 'KEY_NOT_FOUND', status: 404 }, 'notFound'],
  ['no node', { code: 'UNREACHABLE', status: null }, 'notReached'],
  ['no leader', { code: 'NO_LEADER', status: 503 }, 'notReached'],
  ['a proxy that knows no such page', { code: 'UNEXPECTED_ANSWER', status: 404 }, 'notReached'],
  ['an answer that was lost', { code: 'UNREACHABLE', status: null, mayHaveHappened: true }, 'unclear'],
])('the exit code tells %s', (_what, facts, name) => {
  expect(failureOf(new RaftdbError('why', facts)).exitCode).toBe(exitCodes[name]);
});

/** Texts that users of this program never see: help and logs of nodes, the API document, and answers to requests that it does not send. */
const unseen =
  /^(platform\/config|consensus|raftd\/embedded)\b|\/(conditions|key-body)\.|examples|api-docs|dto|controller|openapi/;

it('texts of the nodes that name a request name a command here', () => {
  const request = /\b(GET|POST|PUT|PATCH|DELETE) \//;
  const seen = sourceTexts().filter(({ file, text }) => !unseen.test(file) && request.test(text));
  expect(seen.length).toBeGreaterThan(8);
  expect(seen.map(({ text }) => inCommands(text)).filter((text) => request.test(text))).toEqual([]);
});

it('advises larger volumes for a full disk, but not for an exceeded quota', () => {
  const full = (details: Record<string, number>): string =>
    failureOf(new RaftdbError('Full.', { code: 'STORAGE_FULL', status: 507, details })).message;
  expect(full({})).toContain('volumes');
  expect(full({ usedBytes: 9, limitBytes: 9 })).toMatch(/^Full\.\n`raftctl status` shows the quota/);
});

it('names its own flags for the TLS options of the client', () => {
  const names = ['ca', 'cert', 'key'].map((option) => inCommands(`the TLS option "${option}"`));
  expect(names).toEqual(['the file for --cacert', 'the file for --cert', 'the file for --key']);
});
