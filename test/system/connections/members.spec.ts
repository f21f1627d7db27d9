import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { CuttingProxy } from '../../support/connections/cutting-proxy.js';
import { describeWithProc } from '../../support/connections/open-connections.js';
import type { ProbedNode } from '../../support/connections/probed-node.js';
import { Testbed } from '../../support/connections/testbed.js';
import type { TlsMode } from '../../support/connections/testbed.js';

/** Each of two members dials the other. */
const peerConnections = 2;

interface Member {
  readonly node: ProbedNode;
  readonly proxies: Record<'http' | 'peer', CuttingProxy>;
}

describeWithProc('members', () => {
  let testbed: Testbed;

  beforeEach(async () => {
    testbed = await Testbed.create();
  });

  afterEach(() => testbed.destroy());

  /** The others reach it only through its proxies. */
  async function startMember(mode: TlsMode, leader?: Member): Promise<Member> {
    const proxies = {} as Member['proxies'];
    const node = await testbed.node(mode, {
      flags: leader === undefined ? [] : ['--learner', `--join=${leader.proxies.http.address}`],
      advertise: async (name, port) => (proxies[name] = await testbed.proxy(port)).address,
    });
    return { node, proxies };
  }

  describe.each([
    ['off', 'off'],
    ['off', 'accept'],
    ['accept', 'accept'],
    ['require', 'require'],
  ] as const)('in the TLS modes %s and %s', (leaderMode, followerMode) => {
    it('outlive cuts of the peer connections that they dial', async () => {
      const leader = await startMember(leaderMode);
      const follower = await startMember(followerMode, leader);
      let writes = 0;
      const replicate = async (): Promise<void> => {
        writes += 1;
        expect((await leader.node.request('PUT', `/key/${writes}`, '1')).status).toBe(200);
        await follower.node.untilOk('GET', `/key/${writes}?level=stale`);
        await Promise.all([leader, follower].map(({ node }) => node.untilMetric('peer_up', 1)));
      };
      await follower.proxies.peer.sweep(replicate);
      await leader.proxies.peer.sweep(replicate);
      await replicate();
      await leader.node.expectHealthy(peerConnections);
      await follower.node.expectHealthy(peerConnections);
    });

    it('outlive cuts of a request that is forwarded to the leader', async () => {
      // A follower forwards its own removal. A stub at the leader's advertised address refuses it, so that it can be repeated.
      const stub = createServer((_request, response) => response.writeHead(409).end(JSON.stringify('x'.repeat(1000))));
      await once(stub.listen(0, '127.0.0.1'), 'listening');
      testbed.defer(() => stub.close());
      const { port: stubPort } = stub.address() as AddressInfo;
      const proxy = await testbed.proxy(leaderMode === 'off' ? stubPort : await testbed.withTls(stubPort));
      const leader = await testbed.node(leaderMode, {
        advertise: (name, port) => Promise.resolve(name === 'http' ? proxy.address : `127.0.0.1:${port}`),
      });
      const follower = await testbed.node(followerMode, {
        flags: ['--learner', `--join=127.0.0.1:${leader.ports.http}`],
      });
      const statuses = new Set<number>();
      await proxy.sweep(async () => {
        statuses.add((await follower.request('DELETE', `/cluster/members/${follower.process.id}`)).status);
      });
      expect(statuses).toEqual(new Set([409, 504]));
      await follower.expectHealthy(peerConnections);
    });
  });

  it.each([
    ['off', 4],
    ['require', 8],
  ] as const)('in the TLS mode %s outlive cuts of a request to join', async (mode, stride) => {
    const leader = await startMember(mode);
    await leader.proxies.http.sweep(async () => {
      const { node } = await startMember(mode, leader);
      await node.expectHealthy(peerConnections);
      await node.process.stop('SIGKILL');
      await leader.node.untilOk('DELETE', `/cluster/members/${node.process.id}`);
    }, stride);
    await leader.node.expectHealthy();
  });
});
