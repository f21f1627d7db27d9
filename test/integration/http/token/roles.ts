import { expect } from '@jest/globals';
import { Bootstrap } from '../../../../src/cluster/bootstrap/bootstrap.js';
import { operations, requestOf, statusOf } from '../../../support/http/api-operations.js';
import type { Headers, TokenNode } from '../../../support/http/token-node.js';

/** What a credential is worth. A `stranger` has rules for other keys only. */
export type Role = 'nobody' | 'member' | 'stranger' | 'reader' | 'writer' | 'admin';
type Outcome = 'admitted' | number;

const forNobody = ['GET /livez', 'GET /readyz', 'GET /probe', 'DELETE /session'];
const forStrangers = [
  ...forNobody,
  'GET /token/self',
  'POST /session',
  'GET /schema',
  'GET /schema/concealed',
  'GET /usage',
  'GET /limit',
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
  'GET /discovery/prometheus',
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
    'POST /increment/{path}',
    'POST /key',
    'DELETE /key',
    'PUT /key/{path}',
    'DELETE /key/{path}',
    'POST /lock/{path}',
    'DELETE /lock/{path}',
  ],
};

/** Sends every operation with these headers, and expects the outcomes of a role. */
type RoleCheck = (headers: Headers, roleOf: (method: string) => Role, required: boolean) => Promise<void>;

export function roleCheckOf(node: TokenNode): RoleCheck {
  // What two operations need beyond the harness.
  Object.assign(node.http.raft, { recordEvent: () => undefined });
  Object.assign(node.http.app.get(Bootstrap), { report: () => ({}) });
  return expectRole.bind(null, node, operations(node.http));
}

function expectedOutcome(operation: string, role: Role, required: boolean): Outcome {
  const needsToken = required || / \/(token|rights|session)/.test(operation);
  if (!needsToken || role === 'admin' || permitted[role].includes(operation)) {
    return 'admitted';
  }
  return role === 'nobody' || role === 'member' ? 401 : 403;
}

async function expectRole(
  node: TokenNode,
  documented: ReturnType<typeof operations>,
  ...[headers, roleOf, required]: Parameters<RoleCheck>
): Promise<void> {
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
