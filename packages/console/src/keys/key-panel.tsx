import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatBytes, formatCount, formatDuration } from '../lib/format.js';
import { hrefOf } from '../lib/route.js';
import { fileOf, typeOf } from '../lib/value.js';
import { LeaseButton } from '../locks/lease-dialog.js';
import { Concealable, ConcealButton, RevealScope } from '../schemas/concealable.js';
import { Concealment } from '../schemas/concealment.js';
import type { Visibility } from '../schemas/concealment.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Facts } from '../ui/figures.js';
import { Loaded, Notice } from '../ui/notice.js';
import { UserText } from '../ui/user-text.js';
import { CopyButtons } from './copy-dialog.js';
import { drafts } from './editor/drafts.js';
import { Editor } from './editor/editor.js';
import { DownloadButton } from './files/download-button.js';
import { UploadDialog } from './files/upload-dialog.js';
import { History } from './history/history.js';
import { followKey, isEditable } from './stored-key.js';
import type { KeyProps, StoredKey } from './stored-key.js';

interface PanelData {
  readonly stored: StoredKey | null;
  readonly visibility: Visibility;
}

export function KeyPanel({ name, showsHistory }: { readonly name: string; readonly showsHistory: boolean }): VNode {
  const { client, permissions } = useSession();
  const [intervalMs, setIntervalMs] = useState(1000);
  const concealment = useMemo(() => new Concealment(), [client]);
  const load = async (signal: AbortSignal, previous: PanelData | undefined): Promise<PanelData> => {
    const stored = await followKey(client, name, {
      known: permissions.canList(name) ? previous?.stored : null,
      signal,
    });
    const visibilityOf = await concealment.read(client, stored?.modRevision ?? 0, signal);
    // A large value that keeps changing is costly to send and to lay out.
    setIntervalMs((stored?.value.length ?? 0) > 64 * 1024 ? 10_000 : 1000);
    return { stored, visibility: visibilityOf(name) };
  };
  const poll = usePoll(load, [], intervalMs);
  return (
    <Loaded poll={poll}>
      {({ stored, visibility }) => {
        const key = { name, stored, onWritten: poll.refresh };
        return (
          <RevealScope visibility={visibility}>
            {stored ? (
              <KeyFacts stored={stored} />
            ) : (
              <Notice tone="neutral" title="This key does not exist">
                If it was deleted or has expired, its history may still have the value.
              </Notice>
            )}
            <div class="tabs">
              <nav class="grow" aria-label="Key">
                <a href={hrefOf('keys', { key: name })} aria-current={!showsHistory}>
                  Value
                </a>
                <a href={hrefOf('keys', { key: name, tab: 'history' })} aria-current={showsHistory}>
                  History
                </a>
              </nav>
              <KeyActions {...key} />
            </div>
            {showsHistory ? (
              <History {...key} />
            ) : (
              <Concealable>
                <Editor {...key} />
              </Concealable>
            )}
          </RevealScope>
        );
      }}
    </Loaded>
  );
}

function KeyActions(key: KeyProps): VNode {
  const { name, stored } = key;
  const { permissions } = useSession();
  return (
    <div class="row actions">
      <ConcealButton />
      {stored && <DownloadButton name={name} value={stored.value} />}
      {isEditable(permissions, name, stored) && (
        <DialogButton class="link" dialog={(close) => <UploadDialog {...key} onClose={close} />}>
          Upload
        </DialogButton>
      )}
      <CopyButtons kind="key" name={name} disabled={stored === null || stored.lock !== undefined} />
      {stored && permissions.canWrite(name) && (
        <DialogButton class="link danger" dialog={(close) => <DeleteKeyDialog {...key} onClose={close} />}>
          Delete key
        </DialogButton>
      )}
    </div>
  );
}

function KeyFacts({ stored }: { readonly stored: StoredKey }): VNode {
  const { value, lease, remainingMs } = stored;
  const bytes = useMemo(() => fileOf(value).length, [value]);
  const expiry = remainingMs === undefined ? 'Never' : `In ${formatDuration(remainingMs)}`;
  const facts = {
    Revision: formatCount(stored.modRevision),
    'Created at revision': formatCount(stored.createRevision),
    Version: formatCount(stored.version),
    Type: typeOf(value),
    Size: formatBytes(bytes),
    Expires:
      lease === undefined ? (
        expiry
      ) : (
        <>
          With lease <LeaseButton lease={lease} />
        </>
      ),
  };
  return <Facts facts={facts} />;
}

function DeleteKeyDialog({ name, stored, onWritten, onClose }: KeyProps & Closable): VNode {
  const { client } = useSession();
  const [ifRevision] = useState(stored?.modRevision ?? 0);
  const run = async (): Promise<void> => {
    await client.delete(name, { ifRevision });
    drafts.delete(name);
    onClose();
    await onWritten();
  };
  return (
    <Dialog title="Delete key" submit={{ label: 'Delete', isDestructive: true, run }} onClose={onClose}>
      <p>
        This deletes <UserText text={name} />, unless it has changed since revision {formatCount(ifRevision)}.
      </p>
      {stored?.lock !== undefined && (
        <Notice tone="warning" title="This breaks the lock">
          Another client can acquire <UserText text={stored.lock} /> at once, while its holder may still be working.
        </Notice>
      )}
    </Dialog>
  );
}
