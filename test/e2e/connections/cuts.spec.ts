import { testClientCuts } from '../../support/connections/client-cuts.js';
import { httpConversations } from '../../support/connections/conversations.js';
import { testInboundCuts } from '../../support/connections/inbound-cuts.js';
import { describeWithProc } from '../../support/connections/open-connections.js';

/** The mode `accept` differs from the other two only in how a connection begins. The system tier runs all of its conversations. */
const requests = { requests: httpConversations['requests on a kept connection'] };

for (const mode of ['off', 'accept', 'require'] as const) {
  describeWithProc(`a node in the TLS mode ${mode}`, () => {
    testInboundCuts({ mode, conversations: mode === 'accept' ? requests : httpConversations });
  });
}

describeWithProc('an application of the client', () => {
  testClientCuts({ watch: ['done'] }, 4);
});
