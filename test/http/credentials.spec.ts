import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { Bootstrap } from '../../src/cluster/founding/bootstrap.js';
import { operations, requestOf, statusOf } from '../support/api-operations.js';
import { bearer, endings, joinToken, TokenNode } from '../support/token-node.js';
import type { Headers } from '../support/token-node.js';

/** What a credential is worth. A `stranger` has rules for other keys only. */
type Role = 'nobody' | 'member' | 'stranger' | 'reader' | 'writer' | 'admin';
type Outcome = 'admitted' | number;

const forNobody = ['GET /livez', 'GET /readyz', 'DELETE /session'];
const forStrangers = [
  ...forNobody,
  'GET /token/self',
  'POST /session',
  'GET /schema',
  'POST /lease',
  'POST /lease/{id}/keepalive',
  'GET /lease/{id}',
  'DELETE /lease/{id}',
];
const forReaders = [
  ...forStrangers,
  'GET /key',
  'GET /key/{path}',
  'HEAD /key/{path}',
  'GET /lock',
  'GET /lock/{path}',
  'GET /watch',
  'POST /txn',
  'POST /batch',
];

/** An operation that is not listed is for admins. */
const permitted: Readonly<Record<Exclude<Role, 'admin'>, readonly string[]>> = {
  nobody: forNobody,
  member: [...forNobody, 'GET /cluster', 'GET /cluster/founding', 'GET /status', 'POST /join'],
  stranger: forStrangers,
  reader: forReaders,
  writer: [
    ...forReaders,
    'POST /key',
    'DELETE /key',
    'PUT /key/{path}',
    'DELETE /key/{path}',
    'POST /lock/{path}',
    'DELETE /lock/{path}',
  ],
};

let node: TokenNode;
let documented: ReturnType<typeof operations>;

beforeAll(async () => {
  node = await TokenNode.start();
  documented = operations(node.http);
  // What two operations need beyond the harness.
  Object.assign(node.http.raft, { noteEvent: () => undefined });
  Object.assign(node.http.app.get(Bootstrap), { report: () => ({}) });
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => node.http.close());

function expectedOutcome(operation: string, role: Role, required: boolean): Outcome {
  const needsToken = required || / \/(token|rights|session)/.test(operation);
  if (!needsToken || role === 'admin' || permitted[role].includes(operation)) {
    return 'admitted';
  }
  return role === 'nobody' || role === 'member' ? 401 : 403;
}

async function expectRole(headers: Headers, roleOf: (method: string) => Role, required: boolean): Promise<void> {
  const { raft, store } = node.http;
  const { configuration } = raft;
  const stateNow = (): unknown[] => [
    store.revision(),
    store.peek().auth.tokens.checksum,
    store.peek().leases.size,
    raft.changes.length,
  ];
  const found: Record<string, Outcome> = {};
  const expected: Record<string, Outcome> = {};
  const changedByRefused: string[] = [];
  for (const [method, path] of documented) {
    const operation = `${method} ${path}`;
    const { url, body } = requestOf(method, path);
    await node.require(required);
    const before = JSON.stringify(stateNow());
    const response = await node.send(method, url, headers, body);
    const statusCode = statusOf(path, response.statusCode, path === '/batch' && response.json());
    found[operation] = [401, 403, 421, 429, 500].includes(statusCode) ? statusCode : 'admitted';
    expected[operation] = expectedOutcome(operation, roleOf(method), required);
    if (found[operation] !== 'admitted' && JSON.stringify(stateNow()) !== before) {
      changedByRefused.push(operation);
    }
    // Other operations would contact a member that has joined.
    raft.configuration = configuration;
  }
  expect(found).toEqual(expected);
  expect(changedByRefused).toEqual([]);
}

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

describe.each([4, 5])('a lagging node at level %i', (level) => {
  test.each(endings)('refuses a token once it has caught up: %s', async (ending) => {
    const lagging = await TokenNode.start({}, level);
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
