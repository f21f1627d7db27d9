/** What the simulator uses of the client. `load-client.ts` bundles this file. */
export { hasCode, RaftdbClient, RaftdbError } from '../../../packages/client/src/index.js';
export {
  attachClient,
  heldLock,
  LiveConfig,
  OnKeyChange,
  RaftdbModule,
  WithLock,
} from '../../../packages/client/src/nestjs/index.js';
export { linesOf, NotSentError, Patience } from '../../../packages/client/src/transport/transport.js';
