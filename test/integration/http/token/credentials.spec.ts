import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { requestOf } from '../../../support/http/api-operations.js';
import { bearer, endings, joinToken, TokenNode } from '../../../support/http/token-node.js';
import type { Headers } from '../../../support/http/token-node.js';
import { roleCheckOf } from './roles.js';
import type { Role } from './roles.js';

let node: TokenNode;
let expectRole: ReturnType<typeof roleCheckOf>;

beforeAll(async () => {
  node = await TokenNode.start();
  expectRole = roleCheckOf(node);
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => node.http.close());

describe.each([true, false])('every operation, tokens required: %s', (required) => {
  async function expectInEveryForm(token: string, role: Role, change?: () => Promise<void>): Promise<void> {
    const session = await node.session(token);
    await change?.();
    const forReads = (method: string): Role => (method === 'GET' || method === 'HEAD' ? role : 'nobody');
    await expectRole(bearer(token), () => role, required);
    await expectRole({ cookie: `raftdb-session=${session}` }, forReads, required);
    // Older nodes put the token itself into the cookie.
    await expectRole({ cookie: `raftdb-session=${token}` }, forReads, required);
    await expectRole({ ...bearer(session), cookie: `raftdb-session=${session}` }, () => 'nobody', required);
  }

  test.each<[string, Headers, Role]>([
    ['no token', {}, 'nobody'],
    ['a wrong secret', bearer('root.wrong'), 'nobody'],
    ['a wrong cookie', { cookie: 'raftdb-session=root.wrong' }, 'nobody'],
    ['the join token', bearer(joinToken), 'member'],
    ['a wrong join token', bearer('join.wrong'), 'nobody'],
  ])('%s', (_name, headers, role) => expectRole(headers, () => role, required));

  test('the root token and its cookie', () => expectInEveryForm(node.root, 'admin'));

  test.each([
    ['admin', { access: 'admin' }],
    ['writer', { access: 'write', prefix: '' }],
    ['reader', { access: 'read', prefix: '' }],
  ] as const)('a valid %s token and its cookie', async (role, rule) => {
    await expectInEveryForm(await node.createToken(rule), role);
  });

  test.each(endings)('a token and its cookie: %s', async (ending) => {
    const token = await node.tokenFor(ending);
    await expectInEveryForm(token, ending === 'narrowed' ? 'stranger' : 'nobody', () => node.end(token, ending));
  });
});

test('a session cookie works at another node, whatever secret that was started with', async () => {
  const [first, second] = [await TokenNode.start(), await TokenNode.start({ rootTokenFile: null })];
  const { statusCode } = await second.send('GET', '/key', {
    cookie: `raftdb-session=${await first.session(first.root)}`,
  });
  await Promise.all([first.http.close(), second.http.close()]);
  expect(statusCode).toBe(200);
});

describe('a lagging node', () => {
  test.each(endings)('refuses a token once it has caught up: %s', async (ending) => {
    const lagging = await TokenNode.start();
    const { raft } = lagging.http;
    const statuses: number[] = [];
    const reads = [
      ['GET', '/token'],
      ['GET', '/key'],
      ['GET', '/backup'],
      ['POST', '/cluster/level'],
      ['PUT', '/cluster/size'],
    ] as const;
    const writes = [
      ['PUT', '/key/{path}'],
      ['POST', '/token'],
      ['PUT', '/rights'],
    ] as const;
    // A write that was proposed before its token expired is valid.
    for (const [method, path] of ending === 'expired' ? reads : [...reads, ...writes]) {
      const token = await lagging.tokenFor(ending);
      const catchUp = (): Promise<void> => {
        jest.restoreAllMocks();
        return lagging.end(token, ending);
      };
      jest.spyOn(raft, 'read').mockImplementation(catchUp);
      jest.spyOn(raft, 'propose').mockImplementation((...proposal) => catchUp().then(() => raft.propose(...proposal)));
      const { url, body } = requestOf(method, path);
      statuses.push((await lagging.send(method, url, bearer(token), body)).statusCode);
      jest.restoreAllMocks();
    }
    await lagging.http.close();
    expect(statuses).toEqual(statuses.map(() => (ending === 'narrowed' ? 403 : 401)));
  });
});
