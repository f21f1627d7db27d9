import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { freePorts } from '../../../support/ports.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { read, tryPut } from '../../../support/http/http-client.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import type { ClusterView } from '../../../support/cluster/process-cluster.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

let folder: string;
let file: string;
let nodes: NodeProcess[];
let args: string[];

beforeEach(async () => {
  folder = temporaryFolder();
  file = join(folder, 'members');
  const ports = await freePorts(10);
  nodes = [0, 1, 2, 3, 4].map((ordinal) => {
    const [http, raft] = [`127.0.0.1:${at(ports, 2 * ordinal)}`, `127.0.0.1:${at(ports, 2 * ordinal + 1)}`];
    return new NodeProcess({ id: `db-${ordinal}`, http, raft, folder }, ['-members-file', file]);
  });
  const three = nodes.slice(0, 3).map(({ addresses }) => addresses.http);
  args = ['-bootstrap-expect', '3', '-join', three.join(',')];
});

afterEach(async () => {
  await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
});

async function view(): Promise<ClusterView> {
  return (await at(nodes, 0).json('/cluster')).body as ClusterView;
}

/** Waits until exactly the first `count` are voters. */
async function settle(count: number): Promise<void> {
  const wanted = nodes.slice(0, count).map(({ id }) => id);
  const isSettled = async (): Promise<boolean> => {
    const voters = (await view()).members.filter(({ voter }) => voter).map(({ id }) => id);
    return JSON.stringify(voters.sort()) === JSON.stringify(wanted);
  };
  await at(nodes, 0).until(isSettled, `one of ${count} members`);
}

async function isRemoved(node: NodeProcess): Promise<boolean> {
  const { body } = await node.json('/status');
  return (body as { node: { exclusion: unknown } }).node.exclusion === 'removed';
}

it('the number in the members file lets nodes in and takes them out, while restarts remove nobody', async () => {
  const [third, fourth] = [at(nodes, 3), at(nodes, 4)];
  await writeFile(file, '3\n');
  nodes.forEach((node) => {
    node.start(...args);
  });
  // Two too many: they are kept out, by what the leader reads.
  await Promise.all(nodes.slice(0, 3).map((node) => node.ready()));
  await fourth.says('NOT_WANTED: The configured cluster size is 3');
  await settle(3);

  await writeFile(file, '5');
  await Promise.all(nodes.map((node) => node.ready()));
  await settle(5);
  expect(await tryPut(fourth, 'a', 'kept')).toBe('acknowledged');
  expect(await third.stop('SIGTERM')).toBe(0);
  third.start(...args);
  await third.ready();
  await settle(5);

  // A leader that is to be removed transfers leadership to one that stays; a file without a number changes nothing before that.
  await at(nodes, 0).json('/cluster/leader', { method: 'POST', body: JSON.stringify({ id: 'db-4' }) });
  await writeFile(file, 'few');
  await fourth.says('instead of a number of members');
  await writeFile(file, '3');
  await settle(3);
  await fourth.says('3 members: the leader removes db-3');
  await fourth.says('3 members: the leader is to be removed and transfers leadership to db-');
  await fourth.says('the cluster has removed db-4, and the members file has no place for it');
  expect((await fourth.json('/readyz')).status).toBe(503);
  expect((await fourth.json('/key/a?level=stale')).status).toBe(200);

  // One that is started again stays out with its old data, and both join anew once there is a place.
  expect(await third.stop('SIGTERM')).toBe(0);
  third.start(...args);
  await third.until(async () => isRemoved(third), 'aware of its removal');
  await settle(3);
  expect(await readFile(third.logFile, 'utf8')).not.toContain('set aside');
  expect((await third.json('/key/a?level=stale')).body).toEqual({ a: 'kept' });
  await writeFile(file, '5');
  await Promise.all([third.ready(), fourth.ready()]);
  await settle(5);
  expect(await readFile(third.logFile, 'utf8')).toContain('the cluster has removed db-3: its data are set aside in');
  expect(await read(fourth, 'a', 'consistent')).toBe('kept');
});

it('members that stop before the number is read are removed, as far as the others keep a majority', async () => {
  await writeFile(file, '5');
  const all = nodes.map(({ addresses }) => addresses.http).join(',');
  nodes.forEach((node) => {
    node.start('-bootstrap-expect', '5', '-join', all);
  });
  await Promise.all(nodes.map((node) => node.ready()));
  await Promise.all([at(nodes, 4).stop('SIGTERM'), at(nodes, 3).stop('SIGTERM'), at(nodes, 2).stop('SIGKILL')]);
  // Two of five: nothing can be decided until the third is back, once the leader knows it and leads no more.
  await at(nodes, 0).until(async () => (await view()).leaderId === null, 'without a leader');
  await writeFile(file, '3');
  expect(await tryPut(at(nodes, 0), 'b', 'early')).not.toBe('acknowledged');
  expect((await view()).members).toHaveLength(5);
  at(nodes, 2).start(...args);
  await settle(3);
  expect(await tryPut(at(nodes, 0), 'b', 'late')).toBe('acknowledged');

  // One that is told to stop while it joins anew stops in order.
  const last = at(nodes, 4);
  last.start(...args);
  await last.until(async () => isRemoved(last), 'aware of its removal');
  await writeFile(file, '5');
  await last.says('its data are set aside in');
  const others = nodes.slice(0, 3);
  others.forEach((node) => {
    node.signal('SIGSTOP');
  });
  const code = await last.stop('SIGTERM');
  others.forEach((node) => {
    node.signal('SIGCONT');
  });
  expect(code).toBe(0);
});

it('an announced size drains a member before it removes it', async () => {
  const [three, last] = [nodes.slice(0, 3), at(nodes, 2)];
  await writeFile(file, '3');
  three.forEach((node) => {
    node.start(...args);
  });
  await Promise.all(three.map((node) => node.ready()));
  const announce = (drainOnly: boolean): Promise<unknown> =>
    Promise.all(
      three.map((node) =>
        node.json('/cluster/size', { method: 'PUT', body: JSON.stringify({ members: 2, drainOnly }) }),
      ),
    );
  await announce(true);
  expect(await Promise.all(three.map(async (node) => (await node.json('/readyz')).status))).toEqual([200, 200, 503]);
  const written = await fetch(`${last.url}/key/a`, { method: 'PUT', body: '1' });
  expect([written.ok, written.headers.get('connection')]).toEqual([true, 'close']);
  expect((await view()).members).toHaveLength(3);
  await announce(false);
  await settle(2);
});

it('a ticket recovers the cluster from one survivor, and the other survivor joins it', async () => {
  await writeFile(file, '5');
  nodes.forEach((node) => {
    node.start('-bootstrap-expect', '5', '-join', nodes.map(({ addresses }) => addresses.http).join(','));
  });
  await Promise.all(nodes.map((node) => node.ready()));
  const [first, second] = [at(nodes, 0), at(nodes, 1)];
  expect(await tryPut(first, 'a', 'kept')).toBe('acknowledged');
  const { clusterId } = await view();
  await Promise.all(nodes.slice(2).map((node) => node.stop('SIGKILL')));
  await first.until(async () => (await view()).leaderId === null, 'without a leader');
  const { advice } = (await first.json('/cluster/recovery')).body as { advice: string };
  const [, ticket = '', survivorId] = /recovery=(([^:]+)\S+)/.exec(advice) ?? [];
  await writeFile(`${file}.recovery`, ticket);
  await (survivorId === first.id ? second : first).says('its data are set aside in');
  await Promise.all([first.ready(), second.ready()]);
  await settle(2);
  expect((await view()).clusterId).toContain(`${clusterId}.2-`);
  expect(await read(second, 'a', 'consistent')).toBe('kept');
});
