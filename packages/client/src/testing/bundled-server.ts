/** The entry point of the bundle that uses real timers and clocks whatever the test fakes: see real/globals.ts. */
import { expiryHeader } from '../../../../src/shared/protocol/expiry.js';
import { heartbeatParameter } from '../../../../src/shared/protocol/failover.js';
import { NodeTransport } from '../transport/node-transport.js';
import type { Transport } from '../transport/transport.js';
import type { InMemoryNode } from './in-memory-node.js';

export { InMemoryNode } from './in-memory-node.js';

/**
 * A transport whose connections lead to `node` without a port. Its requests have no expiry, so that those in progress survive a `skip`.
 * Its watches have no heartbeats, which a client would miss when a test advances its fake timers.
 */
export function transportTo(node: InMemoryNode): Transport {
  const transport = new NodeTransport({}, { connect: () => node.connect() });
  return {
    send: (request) => {
      const { [expiryHeader]: expiry, accept = '*/*', ...others } = request.headers;
      const headers = { ...others, accept: accept.replace(`; ${heartbeatParameter}`, '') };
      return transport.send({ ...request, headers });
    },
    close: () => {
      transport.close();
    },
  };
}
