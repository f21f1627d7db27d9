import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { z } from 'zod';
import { expectFields, ProgramNode } from '../../../support/released/program-node.js';

const node = new ProgramNode();

it('the API supports keepTtl and Prometheus discovery', async () => {
  await node.request('PUT', '/key/services/shop/one?ttl=1h', 'localhost:9100');
  await node.request('PUT', '/key/services/shop/one?keepTtl=true', 'localhost:9101');
  const { items } = await node.request<{ items: { remainingMs: number }[] }>('GET', '/key?prefix=services/shop/');
  expect(items[0]?.remainingMs).toBeGreaterThan(0);
  expectFields((await node.request('GET', '/discovery/prometheus?service=services/shop'))[0], {
    targets: ['localhost:9101'],
  });
});

it('the client supports the schema of a key, ordered writes and changing registrations', () =>
  node.withClient('a node', async (store) => {
    await store.publishSchema({ key: 'flags' }, z.object({ PERCENT: z.int().max(100) }));
    await expect(store.put('flags', { PERCENT: 1, typo: 2 })).rejects.toMatchObject({ code: 'SCHEMA_VIOLATION' });
    await Promise.all([store.put('other', 1), store.put('session', 1), store.delete('session')]);
    // Writes to one key take effect in order.
    expect(await store.get('session')).toBeUndefined();
    const registration = await store.register('services/web', 'here', { id: 'one' });
    await registration.setValue('there');
    expect(await store.get('services/web/one')).toBe('there');
  }));

it('raftctl applies, changes, rolls back and delivers a configuration', async () => {
  writeFileSync(`${node.folder}/flags.yaml`, 'PERCENT: 10\n');
  const applied = JSON.parse(
    (await node.raftctl('config', 'apply', 'flags', `${node.folder}/flags.yaml`, '-o', 'json')).out,
  ) as { revision: number };
  expectFields(applied, { key: 'flags', dryRun: false, changed: true });
  expectFields(await node.raftctl('config', 'set', 'flags', 'PERCENT', '500', '--json', '--dry-run'), { code: 4 });
  expectFields(await node.raftctl('config', 'set', 'flags', 'PERCENT', '50', '--json'), { code: 0 });
  expectFields(await node.raftctl('rollback', 'flags', '--to', `${applied.revision}`), { code: 0 });
  expectFields(await node.raftctl('config', 'exec', 'flags', '--env-prefix', 'APP_', '--', 'printenv', 'APP_PERCENT'), {
    out: '10\n',
  });
  expectFields(await node.raftctl('config', 'sync', 'flags', '--out', `${node.folder}/out`, '--once'), { code: 0 });
  expect(JSON.parse(readFileSync(`${node.folder}/out`, 'utf8'))).toEqual({ PERCENT: 10 });
});
