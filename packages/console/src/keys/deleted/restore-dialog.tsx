import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Deletion } from '../../../../../src/shared/protocol/answers.js';
import { DeletionSteps } from '../../../../client/src/deletion-steps.js';
import { formatCount, plural } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { Checkbox } from '../../ui/fields.js';
import { Loaded, Notice } from '../../ui/notice.js';
import { useSteps } from '../../ui/use-steps.js';
import { UserText } from '../../ui/user-text.js';
import type { Selection } from '../tree/key-tree.js';
import { readDeletions } from './deletions.js';
import { restoreKeys } from './restore.js';

interface RestoreProps extends Selection, Closable {
  readonly onRestored?: () => void;
}

/** The deletions are read once, so that a second attempt never restores keys that the user has not chosen. */
export function RestoreDialog({ kind, name, onRestored, onClose }: RestoreProps): VNode {
  const { client } = useSession();
  const poll = usePoll<readonly Deletion[]>(
    async (signal, known) => known ?? readDeletions(client, { kind, name }, signal),
    [],
    null,
  );
  const { data: all } = poll;
  const latest = useMemo(() => latestOf(all ?? []), [all]);
  const [isAll, setAll] = useState(false);
  const [written, setWritten] = useState(0);
  const steps = useSteps();
  const chosen = isAll && all ? all : latest;
  const run = async (): Promise<void> => {
    await steps.run(async (signal, report) => {
      const revisions = new Map(chosen.map(({ key, revision }) => [key, revision]));
      const current = await readDeletions(client, { kind, name }, signal);
      const left = current.filter(({ key, revision }) => revisions.get(key) === revision);
      await restoreKeys(client, left, {
        signal,
        onProgress: (done) => {
          setWritten(done.written);
          report(
            `${formatCount(done.read)} of ${plural(left.length, 'key')} read, ${formatCount(done.written)} restored`,
          );
        },
      });
    });
    location.hash = hrefOf('keys', kind === 'key' ? { key: name } : { prefix: name });
    onClose();
    onRestored?.();
  };
  const remedy = (): VNode => <>{written > 0 && `${plural(written, 'key')} had been restored by then.`}</>;
  const label = `Restore ${plural(chosen.length, 'key')}`;
  return (
    <Dialog
      title={`Restore ${kind}`}
      submit={{ label, isDisabled: chosen.length === 0, run, remedy }}
      onClose={onClose}
    >
      <p>
        This restores {kind === 'folder' && 'the keys of the latest deletion in '}
        <UserText text={name} /> with the last {kind === 'key' ? 'value' : 'values'} from the history. No existing key
        is overwritten.
      </p>
      <Loaded poll={poll}>
        {({ length }) =>
          length === 0 ? (
            <Notice tone="neutral" title="There is nothing to restore">
              The keys exist again, had a lease or TTL, or are no longer in the history.
            </Notice>
          ) : (
            length > latest.length && (
              <Checkbox checked={isAll} onChecked={setAll}>
                Also restore {plural(length - latest.length, 'key')} from earlier deletions
              </Checkbox>
            )
          )
        }
      </Loaded>
      {steps.progress}
    </Dialog>
  );
}

function latestOf(deletions: readonly Deletion[]): readonly Deletion[] {
  const steps = new DeletionSteps();
  for (const deletion of deletions) {
    steps.add(deletion);
  }
  const first = steps.latest()?.revision ?? 0;
  return deletions.filter(({ revision }) => revision >= first);
}
