import { randomUUID } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import type { RaftdbClient } from '../../../packages/client/src/index.js';
import type { History, Lease, LeasePage, Lock } from '../../../src/shared/protocol/answers.js';
import type { Cluster } from '../../../src/shared/protocol/cluster.js';
import type { AuthStatus, TokenInfo, TokenList } from '../../../src/shared/protocol/tokens.js';
import { MembersFile } from '../../../src/cluster/removal/members-file.js';
import type { SkippingCluster } from './skipping-cluster.js';

type Step<Result = unknown> = (client: RaftdbClient, cluster: SkippingCluster) => Promise<Result>;

/** A request that expires, and how to see its effect. */
export interface Scenario {
  /** Creates the state before the request, or takes its effect back. */
  readonly reset: Step;
  readonly send: Step;
  readonly hasEffect: Step<boolean>;
}

/** The lease, lock, token or backup of the latest reset. */
const made = { path: '', backup: Buffer.alloc(0) };

const keyWrite = (send: Step): Scenario => ({
  reset: (client) => client.put('k', 'reset'),
  send,
  hasEffect: async (client) => (await client.get('k')) !== 'reset',
});

const ttl = '1d';
const leases: Step<LeasePage['leases']> = async (client) => (await client.request<LeasePage>('GET', '/lease')).leases;
const hasLease: Step<boolean> = async (...given) => (await leases(...given)).length > 0;
const revokeLeases: Step = async (client, cluster) => {
  for (const { lease } of await leases(client, cluster)) {
    await client.request('DELETE', `/lease/${lease}`);
  }
};
const grantLease: Step<Lease> = (client) => client.request('POST', '/lease', { body: { ttl } });
const acquire: Step<Lock> = (client) => client.request('POST', '/lock/l', { body: { ttl } });
const leaseEnd = (create: Step<string>): Scenario => ({
  reset: async (...given) => {
    await revokeLeases(...given);
    made.path = await create(...given);
  },
  send: (client) => client.request('DELETE', made.path),
  hasEffect: not(hasLease),
});

const putSchema: Step = (client) => client.putSchema({ key: 'typed' }, { type: 'string' });
const deleteSchema: Step = (client) => client.deleteSchema({ key: 'typed' });
const hasSchema: Step<boolean> = async (client) => (await client.listSchemas()).length > 0;

const putLimit: Step = (client) => client.request('PUT', '/limit?prefix=limited/', { body: { maxKeys: 1 } });
const deleteLimit: Step = (client) => client.request('DELETE', '/limit?prefix=limited/');
const hasLimit: Step<boolean> = async (client) =>
  (await client.request<{ limits: unknown[] }>('GET', '/limit')).limits.length > 0;

const rules = (access: string) => [{ access, prefix: 'billing/' }];
const token: Step<TokenInfo | undefined> = async (client) =>
  (await client.request<TokenList>('GET', '/token')).tokens.find(({ name }) => name === 'app');
const hasToken: Step<boolean> = async (...given) => (await token(...given)) !== undefined;
const createToken: Step<TokenInfo> = (client) =>
  client.request('POST', '/token', { body: { name: 'app', rules: rules('read') }, idempotencyKey: randomUUID() });
const resetToken: Step = async (client, cluster) => {
  made.path = `/token/${((await token(client, cluster)) ?? (await createToken(client, cluster))).id}`;
  await client.request('PATCH', made.path, { body: { rules: rules('read') } });
};
const removeToken: Step = (client, cluster) =>
  resetToken(client, cluster).then(() => client.request('DELETE', made.path));

// It waits for its node, and so has no instance id that would tell it from its predecessor.
const spare = { id: 'spare', httpAddr: '127.0.0.1:1', raftAddr: '127.0.0.1:2', replace: true };
const addSpare: Step = (client) => client.request('POST', '/join', { body: spare });
const removeSpare: Step = (client) => client.request('DELETE', '/cluster/members/spare');
const hasSpare: Step<boolean> = async (client) => (await client.request<Cluster>('GET', '/cluster')).members.length > 2;

/** For every route that is not a read: its scenario, or why it needs no expiry. */
export const protections: Readonly<Record<string, Scenario | string>> = {
  'PUT /key/{path}': keyWrite((client) => client.put('k', 1)),
  'DELETE /key/{path}': keyWrite((client) => client.delete('k')),
  'POST /increment/{path}': {
    reset: (client) => client.put('n', 0),
    send: (client) => client.increment('n'),
    hasEffect: async (client) => (await client.get('n')) !== 0,
  },
  'POST /erase/{path}': {
    reset: async (client) => {
      await client.put('k', 'earlier');
      await client.put('k', 'reset');
    },
    send: (client) => client.erase('k'),
    hasEffect: async (client) => (await client.request<History>('GET', '/key/k?history=true')).changes.length === 1,
  },
  'POST /key': keyWrite((client) => client.putMany({ k: 1 })),
  'DELETE /key': keyWrite((client) => client.deletePrefix('k', { literal: true })),
  'POST /txn': keyWrite((client) => client.txn({ then: [{ op: 'put', key: 'k', value: 1 }] })),
  'POST /batch': keyWrite((client) =>
    client.request('POST', '/batch', {
      body: { operations: [{ op: 'put', key: 'k', value: 1 }] },
      idempotencyKey: randomUUID(),
    }),
  ),
  'POST /restore': {
    ...keyWrite((client) => client.restore(() => ReadableStream.from([made.backup]))),
    reset: async (client) => {
      await client.delete('k');
      made.backup = await buffer((await client.backup()).bytes);
      await client.put('k', 'reset');
    },
  },
  'POST /lease': { reset: revokeLeases, send: grantLease, hasEffect: hasLease },
  'DELETE /lease/{id}': leaseEnd(async (...given) => `/lease/${(await grantLease(...given)).lease}`),
  'POST /lease/{id}/keepalive': 'It prolongs only a lease that is still alive.',
  'POST /lock/{path}': { reset: revokeLeases, send: acquire, hasEffect: hasLease },
  'DELETE /lock/{path}': leaseEnd(async (...given) => `/lock/l?fence=${(await acquire(...given)).fence}`),
  'PUT /schema': { reset: deleteSchema, send: putSchema, hasEffect: hasSchema },
  'DELETE /schema': { reset: putSchema, send: deleteSchema, hasEffect: not(hasSchema) },
  'PUT /limit': { reset: deleteLimit, send: putLimit, hasEffect: hasLimit },
  'DELETE /limit': { reset: putLimit, send: deleteLimit, hasEffect: not(hasLimit) },
  'POST /token': {
    reset: removeToken,
    send: createToken,
    hasEffect: hasToken,
  },
  'PUT /token/{id}': {
    reset: removeToken,
    send: (client) =>
      client.request('PUT', made.path, {
        body: { name: 'app', rules: rules('read'), ends: null, digest: 'a'.repeat(64) },
      }),
    hasEffect: hasToken,
  },
  'PATCH /token/{id}': {
    reset: resetToken,
    send: (client) => client.request('PATCH', made.path, { body: { rules: rules('write') } }),
    hasEffect: async (...given) => (await token(...given))?.rules[0]?.access === 'write',
  },
  'DELETE /token/{id}': {
    reset: resetToken,
    send: (client) => client.request('DELETE', made.path),
    hasEffect: not(hasToken),
  },
  'PUT /rights': {
    reset: (client) => client.request('PUT', '/rights', { body: { required: true } }),
    send: (client) => client.request('PUT', '/rights', { body: { required: false } }),
    hasEffect: async (client) => !(await client.request<AuthStatus>('GET', '/rights')).required,
  },
  'POST /session': 'It only sets a cookie.',
  'DELETE /session': 'It only deletes a cookie.',
  'POST /join': {
    reset: (...given) => addSpare(...given).then(() => removeSpare(...given)),
    send: addSpare,
    hasEffect: hasSpare,
  },
  'DELETE /cluster/members/{id}': { reset: addSpare, send: removeSpare, hasEffect: not(hasSpare) },
  'POST /cluster/leader': {
    reset: (client) => client.request('POST', '/cluster/leader', { body: { id: 'node-0' } }),
    send: (client) => client.request('POST', '/cluster/leader'),
    hasEffect: async (client) => (await client.request<Cluster>('GET', '/cluster')).leaderId !== 'node-0',
  },
  'PUT /cluster/size': {
    reset: (client) => client.request('PUT', '/cluster/size', { body: { members: 2, drainOnly: false } }),
    send: (client) => client.request('PUT', '/cluster/size', { body: { members: 2, drainOnly: true } }),
    hasEffect: (_client, { follower }) => Promise.resolve(follower.get(MembersFile).isDraining),
  },
  'POST /cluster/level': 'The level never falls, and rises by itself too.',
};

function not(holds: Step<boolean>): Step<boolean> {
  return async (...given) => !(await holds(...given));
}
