import type { DivergedMember } from '../ports/member-messages.js';
import type { Configuration, InstanceId, NodeId } from '../../raft/index.js';

/** The answer of a member; `checksum` null: it no longer had the state at that index. */
export interface ChecksumAnswer {
  readonly instanceId: InstanceId;
  readonly checksum: string | null;
}

export interface ChecksumVerdict {
  /** The checksum of a majority of the voters; null: no majority agrees, or too few answered. */
  readonly majorityChecksum: string | null;
  /** The members with another checksum or, where no majority agrees and the answers differ, all that answered. */
  readonly odd: readonly DivergedMember[];
  /** Every member answered, learners too, and all have the same. */
  readonly isUnanimous: boolean;
}

/**
 * Judges the checksums of one index. Only answers of members on the data that were admitted count.
 *
 * The majority is one of all voters, not of those that answered.
 */
export function judgeChecksums(
  configuration: Configuration,
  answers: ReadonlyMap<NodeId, ChecksumAnswer>,
): ChecksumVerdict {
  const counted = countedAnswers(configuration, answers);
  const majorityChecksum = majorityOf(configuration, counted);
  const isUnequal = new Set(counted.map(({ checksum }) => checksum)).size > 1;
  return {
    majorityChecksum,
    odd: isUnequal ? counted.filter(({ checksum }) => checksum !== majorityChecksum) : [],
    isUnanimous: !isUnequal && counted.length === configuration.members.length,
  };
}

function countedAnswers(
  configuration: Configuration,
  answers: ReadonlyMap<NodeId, ChecksumAnswer>,
): readonly DivergedMember[] {
  return configuration.members.flatMap(({ id, instanceId }) => {
    const answer = answers.get(id);
    const isCounted = answer?.instanceId === instanceId && answer.checksum !== null;
    return isCounted ? [{ id, instanceId, checksum: answer.checksum }] : [];
  });
}

function majorityOf(configuration: Configuration, counted: readonly DivergedMember[]): string | null {
  const votes = new Map<string, number>();
  for (const { id, checksum } of counted) {
    if (configuration.isVoter(id)) {
      votes.set(checksum, (votes.get(checksum) ?? 0) + 1);
    }
  }
  return [...votes].find(([, count]) => count >= configuration.quorumSize)?.[0] ?? null;
}
