/** The entry point of the bundle that uses real timers and clocks whatever the test fakes: see real/globals.ts. */
import { expiryHeader } from '../../../../src/api/expiry.js';
import { NodeTransport } from '../transport/node-transport.js';
import type { Transport } from '../transport/transport.js';
import type { InMemoryNode } from './in-memory-node.js';

export { InMemoryNode } from './in-memory-node.js';

/** A transport whose connections lead to `node` without a port. Its requests have no expiry, so that those in progress survive a `skip`. */
export function transportTo(node: InMemoryNode): Transport {
  const transport = new NodeTransport({}, () => node.connect());
  return {
    send: (request) => {
      const headers = Object.entries(request.headers).filter(([name]) => name !== expiryHeader);
      return transport.send({ ...request, headers: Object.fromEntries(headers) });
    },
    close: () => {
      transport.close();
    },
  };
}
