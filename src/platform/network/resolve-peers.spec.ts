import { expect, it } from '@jest/globals';
import { resolvePeers } from './resolve-peers.js';
import type { Resolver } from './resolve-peers.js';

const known: Readonly<Record<string, readonly string[]>> = {
  peers: ['10.0.0.2', '10.0.0.1', '2001:db8::3'],
  'a.peers': ['10.0.0.1'],
  'b.peers': ['10.0.0.2'],
  '10.0.0.9': ['10.0.0.9'],
};

const resolver: Resolver = {
  addresses: (host) => {
    const found = known[host];
    return found === undefined ? Promise.reject(new Error('ENOTFOUND')) : Promise.resolve(found);
  },
  services: (name) =>
    name === '_http._tcp.peers'
      ? Promise.resolve([
          { name: 'a.peers', port: 8091 },
          { name: 'b.peers', port: 8092 },
        ])
      : Promise.reject(new Error('ENOTFOUND')),
};

async function addressesOf(targets: readonly string[]): Promise<readonly string[] | undefined> {
  return (await resolvePeers(targets, resolver))?.map(({ address }) => address);
}

it('takes a name for all that it resolves to', async () => {
  expect(await addressesOf(['peers:8091'])).toEqual(['10.0.0.2:8091', '10.0.0.1:8091', '[2001:db8::3]:8091']);
});

it('takes several names and addresses in their order, each address once', async () => {
  const targets = ['b.peers:1', 'a.peers:1', '10.0.0.9:1', 'peers:1'];
  expect(await addressesOf(targets)).toEqual(['10.0.0.2:1', '10.0.0.1:1', '10.0.0.9:1', '[2001:db8::3]:1']);
});

it('follows SRV records to their hosts and ports', async () => {
  expect(await addressesOf(['_http._tcp.peers'])).toEqual(['10.0.0.1:8091', '10.0.0.2:8092']);
});

it.each([['a.peers:1', 'gone:1'], ['_http._tcp.gone']])('does not know who there is where %j', async (...targets) => {
  expect(await resolvePeers(targets, resolver)).toBeNull();
});

it('keeps the name that was given, which the certificate of the other side has', async () => {
  expect(await resolvePeers(['a.peers:1', '10.0.0.9:1'], resolver)).toEqual([
    { address: '10.0.0.1:1', name: 'a.peers' },
    { address: '10.0.0.9:1' },
  ]);
});
