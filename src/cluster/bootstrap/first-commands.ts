import { levelMin } from '../../shared/rules/minimum-level.js';
import { encodeCommand, levelMax } from '../../state-machine/index.js';
import type { PeerReport } from '../dto/bootstrap.dto.js';

type Founder = Pick<PeerReport, 'instanceId'>;

/** Gives a new cluster the level of this program. */
export const firstLevelCommand: Uint8Array = encodeCommand({
  idempotency: null,
  command: { kind: 'level', level: levelMax, revisionBump: 0 },
});

/**
 * What a founder stores behind the bootstrap entry, so that no crash can lose the level. Nothing if a founder may not read it: the
 * first leader then raises the cluster to the minimum.
 *
 * Founders that store a command must store the same one, because Raft takes entries of one index and term for equal (ADR 19).
 *
 * @param reports - The first one of each instance counts.
 */
export function firstCommands(
  founders: readonly Founder[],
  reports: readonly Pick<PeerReport, 'instanceId' | 'levelMax'>[],
): readonly Uint8Array[] {
  const levelOf = ({ instanceId }: Founder): number =>
    reports.find((report) => report.instanceId === instanceId)?.levelMax ?? levelMin;
  return founders.every((founder) => levelOf(founder) >= levelMax) ? [firstLevelCommand] : [];
}
