import type { RaftService } from '../../src/consensus/raft.service.js';
import { Gateway } from '../../src/services/gateway/gateway.js';
import { levelMax } from '../../src/state-machine/index.js';

/** A gateway for the commands of the node itself, which need nothing but consensus. */
export function gatewayOver(raft: Pick<RaftService, 'proposeOwn'>, level = levelMax): Gateway {
  const unused = undefined as never;
  return new Gateway(
    { proposeOwn: raft.proposeOwn, level } as unknown as RaftService,
    unused,
    unused,
    unused,
    unused,
    unused,
    unused,
    unused,
    unused,
  );
}
