import type { VNode } from 'preact';
import { triggerJob } from 'raftdb-client';
import { visibleText } from '../lib/visible-text.js';
import { useSession } from '../session/session.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { UserText } from '../ui/user-text.js';

interface RunProps {
  readonly name: string;
  readonly onRequested: () => Promise<void>;
}

export function RunButton(props: RunProps): VNode {
  return (
    <DialogButton class="link" dialog={(close) => <RunDialog {...props} onClose={close} />}>
      Run<span class="visually-hidden"> {visibleText(props.name, 'name')}</span>
    </DialogButton>
  );
}

function RunDialog({ name, onRequested, onClose }: RunProps & Closable): VNode {
  const { client } = useSession();
  const run = async (): Promise<void> => {
    if (!(await triggerJob(client, name))) {
      throw new Error('The job no longer exists.');
    }
    onClose();
    await onRequested();
  };
  return (
    <Dialog title="Run job" submit={{ label: 'Run now', run }} onClose={onClose}>
      <p>
        A replica runs <UserText text={name} /> as soon as the job has no unfinished run. The scheduled runs still take
        place.
      </p>
    </Dialog>
  );
}
