/** What the simulator uses of the client. `load.ts` bundles this file. */
export { hasCode, RaftdbClient, RaftdbError, triggerJob } from '../../../../packages/client/src/index.js';
export {
  attachClient,
  heldLock,
  LiveConfig,
  OnKeyChange,
  RaftdbModule,
  WithLock,
} from '../../../../packages/client/src/nestjs/index.js';
export { systemRuntime } from '../../../../packages/client/src/runtime.js';
export { NodeTransport } from '../../../../packages/client/src/transport/node-transport.js';
