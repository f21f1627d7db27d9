import { expect, test } from '@jest/globals';
import { parseNetworks } from '../../platform/config/values/networks.js';
import { TrustedProxies } from './trusted-proxies.js';

const proxies = new TrustedProxies(['10.0.0.0/24', 'FD00::1']);

test.each([
  ['192.0.2.9', '192.0.2.1', '192.0.2.9'],
  ['10.0.0.1', '192.0.2.7, 192.0.2.1,10.0.0.2', '192.0.2.1'],
  ['::ffff:10.0.0.1', '192.0.2.1:4711', '192.0.2.1'],
  ['fd00::1', '[2001:DB8:0::01]:443', '2001:db8::1'],
  ['10.0.0.1', '::FFFF:c000:201', '192.0.2.1'],
  ['10.0.0.1', 'fe80::1%eth0', 'fe80::1'],
  ['10.0.0.1', '192.0.2.1, unknown', '10.0.0.1'],
  ['10.0.0.1', '', '10.0.0.1'],
  ['', '192.0.2.1', ''],
])('a request from "%s", forwarded for "%s", belongs to "%s"', (peer, forwardedFor, client) => {
  expect(proxies.clientAddress(peer, forwardedFor)).toBe(client);
});

test.each(['proxy.test', '10.0.0.0/33', '10.0.0.0/', '::/129', '10.0.0.1,'])('%s is no list of networks', (text) => {
  expect(parseNetworks(text)).toBeUndefined();
});
