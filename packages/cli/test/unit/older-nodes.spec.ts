import { expect, it } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../../client/src/index.js';
import { tokensRequired } from '../../src/auth-status.js';

function clientOfNode(status: number, body: object): RaftdbClient {
  const transport = new FetchTransport(() => Promise.resolve(Response.json(body, { status })));
  return new RaftdbClient({ endpoints: '127.0.0.1:1', transport });
}

it.each([
  [200, { required: true }, true],
  [200, { required: false }, false],
  [401, { code: 'UNAUTHENTICATED' }, false],
  [403, { code: 'FORBIDDEN' }, false],
  [404, { code: 'NOT_FOUND' }, false],
  [400, { code: 'INVALID_PARAMETER' }, undefined],
])('if /rights responds with %i %j, tokens are required: %s', async (status, body, expected) => {
  const client = clientOfNode(status, body);
  expect(await tokensRequired(client, {})).toBe(expected);
  await client.close();
});
