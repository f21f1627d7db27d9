import { buffer } from 'node:stream/consumers';
import { backupPieces } from '../../../src/backup-format/backup-file.js';
import type { Random } from '../../../src/shared/lib/random.js';
import { revisionBump } from '../../../src/shared/rules/revision-bump.js';
import type { BackupContents } from '../../../src/state-machine/index.js';
import { pick } from '../../support/draw.js';
import { mutate } from './mutate.js';

/** A backup file with a correct digest. */
export function backupFile(contents: BackupContents): Promise<Buffer> {
  return buffer(backupPieces({ clusterId: 'fuzz', createdMs: 0 }, contents));
}

/** Changes a backup before its digest is computed, so that the checks behind the digest are reached. */
export function alteredBackup(random: Random, contents: BackupContents): BackupContents {
  const blocks = [...contents.blocks];
  const flags = pick(random, [0x10, 0x80]);
  const changes: readonly Partial<BackupContents>[] = [
    { revision: pick(random, [0, 2 ** 32, 2 ** 52, Number.MAX_SAFE_INTEGER - revisionBump, Number.MAX_SAFE_INTEGER]) },
    { level: pick(random, [0, 1, 99]) },
    { blocks: [...blocks, ...blocks], keyCount: 2 * contents.keyCount },
    { blocks: blocks.map((block, index) => (index === 0 ? mutate(random, block) : block)) },
    { blocks: blocks.map((block, index) => (index === 0 ? mutate(random, block.with(0, flags)) : block)) },
  ];
  return { ...contents, ...pick(random, changes) };
}
