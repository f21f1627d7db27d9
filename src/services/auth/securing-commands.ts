import { encodeCommand, authLevel, rootTokenId } from '../../state-machine/index.js';
import { digestOf } from './credentials.js';

/**
 * The commands that make restored data require tokens, as any new cluster with a root token does. A higher level and an existing root
 * token stay.
 *
 * @param rootSecret - Null if the node has no root token. There are no commands then.
 */
export function securingCommands(rootSecret: string | null): readonly Uint8Array[] {
  if (rootSecret === null) {
    return [];
  }
  const actor = { tokenId: rootTokenId, tokenName: rootTokenId };
  const commands = [
    { kind: 'level', level: authLevel, revisionBump: 0 },
    { kind: 'rights', step: 'root', digest: digestOf(rootSecret), replaces: false },
    { kind: 'rights', step: 'require', required: true },
  ] as const;
  return commands.map((command) => encodeCommand({ idempotency: null, command, actor }));
}
