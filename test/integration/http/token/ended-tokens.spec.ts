import { afterEach, expect, jest, test } from '@jest/globals';
import { LeaseService } from '../../../../src/services/lease/lease.service.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import { skipTime } from './skip-time.js';

let node: TokenNode;

afterEach(async () => {
  jest.restoreAllMocks();
  await node.http.close();
});

async function keepaliveUrl(token: string): Promise<string> {
  const granted = await node.send('POST', '/lease', bearer(token), { ttl: '1h' });
  return `/lease/${granted.json<{ lease: string }>().lease}/keepalive`;
}

test('a retry is not applied again after its optional token expired', async () => {
  node = await TokenNode.start();
  await node.require(false);
  const token = await node.tokenFor('expired');
  const headers = { ...bearer(token), 'idempotency-key': 'once' };
  const first = await node.send('PUT', '/key/a', headers, 1);
  await node.send('PUT', '/key/a', {}, 2);
  await node.end(token, 'expired');
  expect((await node.send('PUT', '/key/a', headers, 1)).body).toBe(first.body);
  expect(node.http.store.revision()).toBe(2);
});

test('a lagging node renews no lease for a replaced root token', async () => {
  node = await TokenNode.start();
  const {
    root,
    http: { raft },
  } = node;
  const url = await keepaliveUrl(root);
  const catchUp = (): Promise<void> => {
    jest.restoreAllMocks();
    return node.end(root, 'replaced root');
  };
  jest.spyOn(raft, 'read').mockImplementation(catchUp);
  jest.spyOn(raft, 'proposeOwn').mockImplementation((...own) => catchUp().then(() => raft.proposeOwn(...own)));
  expect((await node.send('POST', url, bearer(root))).statusCode).toBe(401);
});

test('the keepalive batches of idle callers do not accumulate', async () => {
  node = await TokenNode.start();
  for (let count = 0; count < 3; count += 1) {
    const token = await node.tokenFor('revoked');
    expect((await node.send('POST', await keepaliveUrl(token), bearer(token))).statusCode).toBe(200);
    skipTime(1000);
  }
  expect((Reflect.get(node.http.app.get(LeaseService), 'keepalives') as Map<string, unknown>).size).toBe(1);
});

test('a keepalive names the permission that its token has lost', async () => {
  node = await TokenNode.start();
  const token = await node.tokenFor('narrowed');
  const url = await keepaliveUrl(token);
  await node.send('PUT', `/key/a?lease=${url.split('/')[2]}`, bearer(token), 1);
  await node.end(token, 'narrowed');
  expect((await node.send('POST', url, bearer(token))).json()).toMatchObject({
    code: 'FORBIDDEN',
    rule: { access: 'write', key: 'a' },
  });
});
