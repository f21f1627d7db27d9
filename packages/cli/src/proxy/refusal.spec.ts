import { expect, test } from '@jest/globals';
import { RaftdbError } from '../../../client/src/errors.js';
import { Refusal } from './refusal.js';

test.each([
  ['OVERLOADED', 'OVERLOADED'],
  ['UNREACHABLE', 'NO_LEADER'],
] as const)('a call that the client has not sent, with %s, gets 503 %s', (code, refusalCode) => {
  const { status, body } = Refusal.of(new RaftdbError('Not sent.', { code, status: null })).response();
  expect([status, JSON.parse(body.toString())]).toMatchObject([503, { code: refusalCode }]);
});

test('a call that has timed out behind others that were served gets 503 OVERLOADED', () => {
  const cause = new RaftdbError('Too many calls.', { code: 'OVERLOADED', status: null });
  const refusal = Refusal.of(new RaftdbError('Timed out.', { code: 'UNREACHABLE', status: null, cause }));
  expect(refusal).toMatchObject({ code: 'OVERLOADED', message: 'Too many calls. Nothing was changed.' });
});
