import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { formatBytes, formatCount, formatDuration } from '../lib/format.js';
import { hrefOf } from '../lib/route.js';
import { fileOf, typeOf } from '../lib/value.js';
import { LeaseButton } from '../locks/lease-dialog.js';
import { Concealable, ConcealButton, RevealScope } from '../schemas/concealable.js';
import { readVisibility } from '../schemas/concealment.js';
import type { Visibility } from '../schemas/concealment.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { DialogButton } from '../ui/dialog.js';
import { Facts } from '../ui/figures.js';
import { Loaded, Notice } from '../ui/notice.js';
import { Tabs } from '../ui/tabs.js';
import { CopyButtons } from './copy-dialog.js';
import { DeleteKeyDialog } from './delete-dialog.js';
import { Editor } from './editor/editor.js';
import { DownloadButton } from './files/download-button.js';
import { UploadDialog } from './files/upload-dialog.js';
import { EraseDialog } from './history/erase-dialog.js';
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
  // Behind a load balancer, a poll can reach a node that lacks the user's own write.
  const written = useRef(0);
  const load = async (signal: AbortSignal, previous: PanelData | undefined): Promise<PanelData> => {
    const known = permissions.canList(name) ? previous?.stored : null;
    const stored = await followKey(client, name, { known, minRevision: written.current, signal });
    const visibilityOf = await readVisibility(client, [stored], signal);
    // A large value that is sent again at each poll is costly, also to lay out.
    const isResent = previous !== undefined && known?.modRevision !== stored?.modRevision;
    setIntervalMs(isResent && (stored?.value.length ?? 0) > 64 * 1024 ? 10_000 : 1000);
    return { stored, visibility: visibilityOf(name) };
  };
  const poll = usePoll(load, [], intervalMs);
  const onWritten = (revision = 0): Promise<void> => {
    written.current = Math.max(written.current, revision);
    return poll.refresh();
  };
  const tabs = { Value: hrefOf('keys', { key: name }), History: hrefOf('keys', { key: name, tab: 'history' }) };
  return (
    <Loaded poll={poll}>
      {({ stored, visibility }) => {
        const key = { name, stored, onWritten };
        return (
          <RevealScope visibility={visibility}>
            {stored ? (
              <KeyFacts stored={stored} />
            ) : (
              <Notice tone="neutral" title="This key does not exist">
                If it was deleted or has expired, its history may still have the value.
              </Notice>
            )}
            <Tabs label="Key" tabs={tabs} current={showsHistory ? 'History' : 'Value'}>
              <KeyActions {...key} />
            </Tabs>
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
    <>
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
      {permissions.isAdmin && (
        <DialogButton class="link danger" dialog={(close) => <EraseDialog name={name} onClose={close} />}>
          Erase history
        </DialogButton>
      )}
    </>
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
