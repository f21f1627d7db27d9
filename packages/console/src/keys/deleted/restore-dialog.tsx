import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Deletion } from '../../../../../src/shared/protocol/answers.js';
import { triggerSuffix } from '../../../../client/src/jobs/job-record.js';
import { nextStepText } from '../../lib/errors.js';
import { formatCount, formatTime, plural } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { visibleText } from '../../lib/visible-text.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { Select } from '../../ui/fields.js';
import { Loaded, Notice } from '../../ui/notice.js';
import type { Action } from '../../ui/use-action.js';
import { useSteps } from '../../ui/use-steps.js';
import { UserText } from '../../ui/user-text.js';
import type { Selection } from '../tree/key-tree.js';
import { readDeletions } from './deletions.js';
import { PartialRestoreError, restoreKeys } from './restore.js';

interface RestoreProps extends Selection, Closable {
  /** Restores only the keys that this revision has deleted. */
  readonly revision?: number;
  readonly onRestored?: () => void;
}

const shownNamesMax = 100;
const choicesMax = 20;

/** The deletions are read once, so that a second attempt never restores keys that the user has not seen. */
export function RestoreDialog({ revision, onRestored, onClose, ...place }: RestoreProps): VNode {
  const { client } = useSession();
  const { kind, name } = place;
  const load = async (signal: AbortSignal, known?: readonly Deletion[]): Promise<readonly Deletion[]> =>
    known ??
    (await readDeletions(client, place, signal)).filter((each) => each.revision === (revision ?? each.revision));
  const poll = usePoll(load, [], null);
  const choices = useMemo(() => choicesOf(poll.data ?? []), [poll.data]);
  const [since = choices[0]?.[0] ?? '0', setSince] = useState<string>();
  const chosen = useMemo(() => poll.data?.filter((each) => each.revision >= Number(since)) ?? [], [poll.data, since]);
  const [restored, setRestored] = useState<number>();
  const steps = useSteps();
  const finish = (): void => {
    location.hash = hrefOf('keys', kind === 'key' ? { key: name } : { prefix: name });
    onClose();
    onRestored?.();
  };
  const run = async (): Promise<void> => {
    const count = await steps.run((signal, report) => restoreKeys(client, chosen, { place, signal, report }));
    if (count === chosen.length) {
      finish();
    } else {
      setRestored(count);
    }
  };
  const title = `Restore ${kind}`;
  if (restored !== undefined) {
    return (
      <Dialog title={title} onClose={finish}>
        <Notice tone="warning" title={`Restored ${formatCount(restored)} of ${plural(chosen.length, 'key')}`}>
          The others exist again, were erased, or are no longer in the history.
        </Notice>
      </Dialog>
    );
  }
  const label = chosen.length === 0 ? 'Restore' : `Restore ${plural(chosen.length, 'key')}`;
  return (
    <Dialog title={title} submit={{ label, isDisabled: chosen.length === 0, run, remedy }} onClose={onClose}>
      <p>
        Deleted keys get their last values again, except those that had a lease or TTL. No existing key is overwritten.
      </p>
      {choices.length > 1 && <Select label="Deleted since" value={since} options={choices} onValue={setSince} />}
      <Loaded poll={poll}>{() => <Names deletions={chosen} />}</Loaded>
      {steps.progress}
    </Dialog>
  );
}

/** The latest revisions that have deleted keys, and then the oldest one. The history does not tell which of them belong together. */
function choicesOf(deletions: readonly Deletion[]): (readonly [revision: string, text: string])[] {
  const groups = [...Map.groupBy(deletions, ({ revision }) => revision)].sort(([one], [other]) => other - one);
  let count = 0;
  return groups.flatMap(([revision, group], index) => {
    count += group.length;
    const time = group[0]?.time;
    const text = `${time ? formatTime(time) : `Revision ${formatCount(revision)}`}: ${plural(count, 'key')}`;
    return index < choicesMax || index === groups.length - 1 ? [[String(revision), text] as const] : [];
  });
}

function Names({ deletions }: { readonly deletions: readonly Deletion[] }): VNode {
  if (deletions.length === 0) {
    return <Notice tone="neutral" title="The history has no such key to restore" />;
  }
  return (
    <>
      <ul class="card names" aria-label="Keys to restore" tabIndex={0}>
        {deletions.slice(0, shownNamesMax).map(({ key }) => (
          <li key={key}>
            <UserText text={key} />
          </li>
        ))}
        {deletions.length > shownNamesMax && (
          <li class="muted">and {formatCount(deletions.length - shownNamesMax)} more</li>
        )}
      </ul>
      {deletions.some(({ key }) => key.endsWith(triggerSuffix)) && (
        <Notice tone="warning" title="This may run a job">
          A key named <code>trigger</code> in the folder of a job requests a run.
        </Notice>
      )}
    </>
  );
}

function remedy({ error }: Action): VNode {
  return (
    <>
      {error instanceof PartialRestoreError &&
        visibleText(`${nextStepText(error.cause)} To finish, repeat the restore.`)}
    </>
  );
}
