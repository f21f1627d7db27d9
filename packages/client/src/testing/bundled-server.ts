/** The entry point of the bundle that uses real timers and clocks whatever the test fakes: see real/globals.ts. */
import { NodeTransport } from '../transport/node-transport.js';
import type { Transport } from '../transport/transport.js';
import type { InMemoryNode } from './in-memory-node.js';

export { InMemoryNode } from './in-memory-node.js';

/** A transport whose connections lead to `node` without a port. */
export function transportTo(node: InMemoryNode): Transport {
  return new NodeTransport({}, () => node.connect());
}
