import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, it } from '@jest/globals';
import { Hosts, hostsEnvironment } from '../../support/cluster/named-cluster.js';
import { blockedPipelines, httpConversations, refusedRequest } from '../../support/connections/conversations.js';
import { sweepInbound, testInboundCuts } from '../../support/connections/inbound-cuts.js';
import { describeWithProc } from '../../support/connections/open-connections.js';
import type { ProbedNode } from '../../support/connections/probed-node.js';
import { Testbed } from '../../support/connections/testbed.js';

for (const mode of ['off', 'accept', 'require'] as const) {
  describeWithProc(`a node with a request log, at its second address, in the TLS mode ${mode}`, () => {
    testInboundCuts({
      mode,
      conversations: { ...httpConversations, ...blockedPipelines },
      host: '127.0.0.2',
      nodeOptions: ({ folder }) => {
        const hosts = new Hosts(folder);
        hosts.set({ 'node.test': ['127.0.0.1', '127.0.0.2'] });
        return { bind: 'node.test', env: hostsEnvironment(hosts), flags: ['--log-requests=all'] };
      },
    });
  });
}

describeWithProc('a node that checks certificates', () => {
  let testbed: Testbed;
  let node: ProbedNode;

  beforeAll(async () => {
    testbed = await Testbed.create();
    node = await testbed.node('require', {
      flags: [`--tls-client-ca=${testbed.caFile}`, '--peer-tls-names=other.test'],
    });
  });

  afterAll(() => testbed.destroy());

  it.each([
    ['http', 'TLSv1.2', 401],
    ['http', 'TLSv1.3', 401],
    ['peer', 'TLSv1.2', null],
    ['peer', 'TLSv1.3', null],
  ] as const)('outlives cuts at its %s port of %s without a certificate', async (port, maxVersion, status) => {
    const tls = { ca: readFileSync(testbed.caFile), maxVersion };
    await sweepInbound(testbed, { node, port, tls, conversation: refusedRequest(status) });
    await node.expectHealthy();
  });

  it('outlives cuts of a peer whose certificate has another name', async () => {
    const tls = { secureContext: testbed.secureContext };
    await sweepInbound(testbed, { node, port: 'peer', tls, conversation: refusedRequest(null) });
    await node.expectHealthy();
  });
});
