import type { Divergence } from '../ports/member-messages.js';
import type { LogIndex } from '../../raft/index.js';
import { CorruptStateError } from '../callers/consensus.errors.js';

/** One sentence for an operator. */
export function describeDivergence({ index, majorityChecksum, members }: Divergence): string {
  const found = members.map(({ id, checksum }) => `${id} has ${checksum}`).join(', ');
  return majorityChecksum === null
    ? `the states of the members differ at index ${index} and no majority agrees: ${found}`
    : `the state of a member differs from the others at index ${index}: ${found}, a majority has ${majorityChecksum}`;
}

/** The error of a node whose state differs from that of a majority of the voters; says what to do. */
export function divergedState(found: {
  readonly index: LogIndex;
  readonly ownChecksum: string;
  readonly majorityChecksum: string;
}): CorruptStateError {
  return new CorruptStateError(
    `the state of this node differs from the others: at index ${found.index} its checksum is ${found.ownChecksum}, ` +
      `a majority of the voters has ${found.majorityChecksum}. If this happens again after a restart, replace the node: ` +
      `set its data aside and start it empty with --join, under a new id, or under this one once POST /join named its ` +
      `new instance with "replace": true.`,
  );
}
