import { beforeEach, describe, expect, it } from '@jest/globals';
import { copyKeys, exactJson } from '../../src/index.js';
import type { PrefixOptions, RaftdbClient } from '../../src/index.js';
import { storedConfig } from '../../src/nestjs/index.js';
import { connect } from '../support/clients.js';
import { server, store, useTestStore } from '../support/test-store.js';

useTestStore();

beforeEach(() => store.putMany({ 'tenants/1/a': 1, 'tenants/10/a': 10 }));

describe.each<[string, (prefix: string, options: PrefixOptions) => Promise<unknown>]>([
  ['deletePrefix', (prefix, options) => store.deletePrefix(prefix, options)],
  ['a holder', (prefix, options) => store.lock('l', (held) => held.deletePrefix(prefix, options))],
  [
    'a nested transaction in a namespace',
    (prefix, options) =>
      store.namespace('tenants/').txn({
        then: [{ op: 'txn', then: [{ op: 'deletePrefix', prefix: prefix.replace('tenants/', ''), ...options }] }],
      }),
  ],
  [
    'a move',
    (from, options) =>
      copyKeys(connect({ ...server.options(), json: exactJson }), {
        from,
        to: 'b/',
        prefix: true,
        move: true,
        ...options,
      }),
  ],
])('%s', (_name, remove) => {
  it('refuses a prefix that reaches a neighbour, unless it is literal', async () => {
    await expect(remove('tenants/1', {})).rejects.toThrow('as in "tenants/1/", or pass literal: true');
    expect(await store.count('tenants/')).toBe(2);
    await remove('tenants/1', { literal: true });
    expect(await store.count('tenants/')).toBe(0);
  });

  it('removes a folder', async () => {
    await remove('tenants/1/', {});
    expect((await store.page('tenants/')).items).toMatchObject([{ key: 'tenants/10/a' }]);
  });
});

it('no deletion takes the empty prefix, not even a literal one', async () => {
  const refusal = { code: 'INVALID_PARAMETER' };
  await expect(store.deletePrefix('', { literal: true })).rejects.toMatchObject(refusal);
  await expect(store.txn({ then: [{ op: 'deletePrefix', prefix: '', literal: true }] })).rejects.toMatchObject(refusal);
});

describe.each<[string, (prefix: string, literal?: boolean) => RaftdbClient]>([
  ['literal', (prefix, literal) => store.namespace(prefix, { literal })],
  ['literalNamespace', (namespace, literalNamespace) => connect({ ...server.options(), namespace, literalNamespace })],
])('without the option %s', (option, open) => {
  it.each(['tenants/1', ''])('the namespace "%s" is refused, and with it keeps its keys', async (prefix) => {
    expect(() => open(prefix)).toThrow(
      `pass ${option}: true. Only the literal form keeps the existing keys and locks.`,
    );
    expect(await open(prefix, true).count()).toBe(2);
  });
});

it('a configuration of the Nest module follows the same rule', async () => {
  await store.put('productionconfig', { a: 1 });
  const options = { ...server.options(), namespace: 'production', key: 'config' };
  await expect(storedConfig(options)()).rejects.toThrow('literalNamespace');
  expect(await storedConfig({ ...options, literalNamespace: true })()).toEqual({ a: 1 });
});
