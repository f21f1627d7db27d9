import { expect, test } from '@jest/globals';
import { faultOfIssuers } from './jwt-issuers.js';

const valid = { url: 'https://sso.test', audience: 'raftdb' };

test('issuers may share a url if files tell their keys apart', () => {
  const issuers = { one: valid, two: { ...valid, keysFile: 'two' }, three: { ...valid, keysFile: 'three' } };
  expect(faultOfIssuers(JSON.stringify(issuers))).toBeNull();
});

test.each([
  [[valid], 'an object for each name'],
  [{ 'a:b': valid }, 'a name must have'],
  [{ sso: { url: valid.url } }, 'an audience or a clientId'],
  [{ sso: { ...valid, groupClaim: 'roles' } }, 'groupsClaim'],
  [{ sso: { ...valid, audience: ['raftdb'] } }, 'a string for audience'],
  [{ sso: { ...valid, url: 'http://127.0.0.1.sso.test' } }, 'https://'],
  [{ one: valid, two: valid }, 'the same url'],
])('%j is refused', (issuers, reason) => {
  expect(faultOfIssuers(JSON.stringify(issuers))).toContain(reason);
});
