import { afterEach, expect, it } from '@jest/globals';
import { AllowedAddresses } from '../../../../src/platform/network/allowed-addresses.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { bearer, joinToken, TokenNode } from '../../../support/http/token-node.js';

const stranger = '203.0.113.7';
let http: HttpHarness;

afterEach(() => http.close());

async function statusOf(remoteAddress: string, url = '/key', headers = {}): Promise<number> {
  return (await http.app.inject({ url, remoteAddress, headers })).statusCode;
}

it.each([
  ...['127.0.0.2', '10.255.0.1', '172.31.0.1', '192.168.0.1', '169.254.0.1', '100.127.0.1'].map(
    (each) => [each, 200] as const,
  ),
  ...['::1', 'fd00::1', 'fe80::1%eth0', '::ffff:10.0.0.1'].map((each) => [each, 200] as const),
  ...[stranger, '172.32.0.1', '100.128.0.1', '2001:db8::1', `::ffff:${stranger}`].map((each) => [each, 403] as const),
])('an open node responds to %s with %d', async (address, status) => {
  http = await startHttp();
  expect(await statusOf(address)).toBe(status);
});

it('a stranger gets the probes and nothing else, whatever it claims', async () => {
  http = await startHttp({ trustedProxies: [stranger], metricsOpen: true });
  const claims = { 'x-forwarded-for': '10.0.0.1', ...bearer(joinToken) };
  for (const url of ['/key', '/cluster', '/backup', '/metrics', '/probe', '/docs', '/ui/', '/none']) {
    expect([url, await statusOf(stranger, url, claims)]).toEqual([url, 403]);
  }
  expect(await statusOf(stranger, '/livez')).toBe(200);
  expect((await http.app.inject({ url: '/readyz', remoteAddress: stranger })).body).toContain('NOT_READY');
});

it('the networks of the flag, the hosts of --join and the current members are served', async () => {
  http = await startHttp({ acceptNetworks: ['2001:db8::/32'], join: ['198.51.100.1:8091'] });
  const addresses = http.app.get(AllowedAddresses);
  addresses.setMembers([{ httpAddr: '198.51.100.2:8091', raftAddr: '198.51.100.3:8089' }]);
  for (const address of ['2001:db8::1', '198.51.100.1', '198.51.100.2', '198.51.100.3']) {
    expect([address, await statusOf(address)]).toEqual([address, 200]);
  }
  addresses.setMembers([]);
  expect(await statusOf('198.51.100.2')).toBe(403);
});

it('while tokens are optional, a stranger needs a valid one', async () => {
  const node = await TokenNode.start();
  ({ http } = node);
  const [token, revoked] = [await node.createToken(), await node.createToken()];
  await node.end(revoked, 'revoked');
  expect(await statusOf(stranger)).toBe(401);
  await node.require(false);

  for (const refused of [{}, bearer(revoked), bearer('root.wrong'), bearer('join.wrong')]) {
    expect(await statusOf(stranger, '/key', refused)).toBe(403);
  }
  expect(await statusOf(stranger, '/key', bearer(token))).toBe(200);
  expect(await statusOf(stranger, '/cluster', bearer(joinToken))).toBe(200);
  expect(await statusOf(stranger, '/docs')).toBe(200);
});
