import { buffer } from 'node:stream/consumers';
import { encodeText } from '../../../../src/shared/lib/bytes.js';
import { backupPieces } from '../../../../src/backup-format/backup-file.js';
import { encodeCommand, KeyValueStore } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';

/** The backup of a cluster that has been written to and now has these keys, in the format of the first release. */
export function backupOf(clusterId: string, keys: readonly string[], revisionBump = 0): Promise<Buffer> {
  const store = new KeyValueStore();
  const entries = [...keys, 'deleted'].map((key) => ({ key, value: encodeText('1') }));
  const commands: Command[] = [
    { kind: 'put', entries, condition: null },
    { kind: 'delete', key: 'deleted', condition: null },
  ];
  for (const [index, command] of commands.entries()) {
    store.apply({ index: index + 1, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
  }
  const contents = store.backup();
  return buffer(backupPieces({ clusterId, createdMs: 0 }, { ...contents, revision: contents.revision + revisionBump }));
}
