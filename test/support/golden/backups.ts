import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { assert } from '../../../src/shared/lib/assert.js';
import type { NamedNode } from './named-nodes.js';

/** The backups in the folder of a version. Below level 8, there is only the plain one. */
export const backupFiles = {
  plain: 'alone.backup',
  withTokens: 'alone-tokens.backup',
  encrypted: 'alone-encrypted.backup',
  identity: 'alone-encrypted.identity',
} as const;

/** Writes a backup of each format into `folder`, and the key that decrypts the encrypted one. */
export async function writeBackups(node: NamedNode, folder: string): Promise<void> {
  writeFileSync(join(folder, backupFiles.plain), await node.download('/backup'));
  writeFileSync(join(folder, backupFiles.withTokens), await node.download('/backup?tokens=true'));

  const identity = await generateX25519Identity();
  writeFileSync(join(folder, backupFiles.identity), `# This key protects only test data.\n${identity}\n`);
  const recipient = await identityToRecipient(identity);
  const { code, errors } = await node.raftctl('backup', join(folder, backupFiles.encrypted), '--recipient', recipient);
  assert(code === 0, `raftctl writes an encrypted backup: ${errors}`);
}
