import type { Deletion, DeletionPage } from '../../../../src/shared/protocol/answers.js';
import type { ReadOptions } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import type { Context } from '../command.js';
import { printList } from '../output/listing.js';
import { DeletionSteps } from './deletion-steps.js';
import { undoCommand } from './undo.js';

type Flags = Pick<ReadOptions, 'level'>;

/** `raftctl ls --deleted`. */
export async function listDeleted(context: Context<Flags>, prefix: string): Promise<void> {
  const { client, output, options } = context;
  const steps = new DeletionSteps();
  async function* deletions(): AsyncGenerator<Deletion, void> {
    let after: string | undefined;
    do {
      const query = queryOf({ prefix, after, level: options.level, deleted: true });
      const page = await client.request<DeletionPage>('GET', `/key${query}`);
      for (const deletion of page.deletions) {
        steps.add(deletion);
        yield deletion;
      }
      after = page.next ?? undefined;
    } while (after !== undefined);
  }
  await printList(output, deletions(), {
    head: ['KEY', 'REVISION', 'TIME', 'TOKEN'],
    rowOf: ({ key, revision, time, token }) => [key, revision, time, token],
  });
  const latest = steps.latest();
  if (latest === undefined) {
    output.note(
      'The history has no deleted permanent key with this prefix. Keys that were deleted earlier may be in a backup.',
    );
  } else if (prefix !== '') {
    if (latest.keyCount < steps.keyCount) {
      output.note(
        `The latest deletion covers ${latest.keyCount} of these ${steps.keyCount} keys. For the others, roll back to their revision minus one.`,
      );
    }
    const command = undoCommand(context, { prefix, revision: latest.revision - 1, flags: ['--dry-run'] });
    output.note(`To preview a rollback to before the latest deletion: ${command}`);
  }
}
