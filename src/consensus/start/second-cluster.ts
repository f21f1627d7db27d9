import { oneLine } from '../../shared/lib/one-line.js';
import { FoundingRefusedError } from '../callers/consensus.errors.js';

/** The id comes from another node. */
const shownIdMax = 64;

/** The refusal of a node that has bootstrapped a cluster although it is a member of `rival`. */
export function secondCluster(nodeId: string, rival: string): FoundingRefusedError {
  return new FoundingRefusedError(
    `cluster ${oneLine(rival, shownIdMax)} lists ${nodeId} with other data, so this node has bootstrapped a second cluster. ` +
      'Its data are kept. To return to the first cluster without them, set its data directory or schema aside and start it once ' +
      'with --join ADDRESS of a member and --replace. To keep the second cluster, start it with --bootstrap-expect 1.',
  );
}
