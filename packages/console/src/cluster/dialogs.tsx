import type { VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { hasCode } from 'raftdb-client';
import type { Cluster } from 'raftdb-client';
import { formatBytes } from '../lib/format.js';
import { saveFile } from '../lib/save-file.js';
import { useSession } from '../session/session.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Checkbox, Select } from '../ui/fields.js';
import { Notice } from '../ui/notice.js';

/** The choices follow the cluster, but only the user replaces a chosen member that is gone. */
export function TransferDialog({ successors, onClose }: Closable & { readonly successors: readonly string[] }): VNode {
  const { client } = useSession();
  const [id, setId] = useState(successors[0] ?? '');
  const [isRunning, setRunning] = useState(false);
  const run = async (): Promise<void> => {
    setRunning(true);
    await client.request('POST', '/cluster/leader', { body: { id } }).finally(() => {
      setRunning(false);
    });
    onClose();
  };
  // The transfer itself takes the member from the successors.
  const offered = isRunning ? [id] : successors;
  const isGone = !offered.includes(id);
  const options = offered.map((each) => [each, each] as const);
  return (
    <Dialog title="Transfer leadership" submit={{ label: 'Transfer', isDisabled: isGone, run }} onClose={onClose}>
      <p>Writes wait during the transfer, and none is lost.</p>
      <Select
        label="New leader"
        value={id}
        options={isGone ? [[id, 'Choose a member'], ...options] : options}
        onValue={setId}
      />
      {isGone && (
        <Notice tone="warning" title={`${id} cannot take over`}>
          It has stopped responding, its state is unknown, or it leads already.
        </Notice>
      )}
    </Dialog>
  );
}

export function BackupDialog({ cluster, onClose }: Closable & { readonly cluster: Cluster }): VNode {
  const { client } = useSession();
  const [receivedBytes, setReceivedBytes] = useState(0);
  const [isEncrypted, setIsEncrypted] = useState(false);
  const [allowPlain, setAllowPlain] = useState(false);
  const closing = useMemo(() => new AbortController(), []);
  useEffect(
    () => () => {
      closing.abort();
    },
    [],
  );
  const level = cluster.leaderId === null ? 'stale' : 'consistent';
  const run = async (): Promise<void> => {
    const { collectBackup } = await import('./collect-backup.js');
    const { revision, bytes } = await client
      .backup({ level, allowPlain, signal: closing.signal })
      .catch((error: unknown) => {
        setIsEncrypted((was) => was || hasCode(error, 'CONFLICT'));
        throw error;
      });
    saveFile(await collectBackup(bytes, setReceivedBytes), `raftdb-${revision}.backup`);
    onClose();
  };
  return (
    <Dialog title="Download a backup" submit={{ label: 'Download', isCancellable: true, run }} onClose={onClose}>
      <p>
        The file holds all keys at one revision, unencrypted, and no tokens. Restore it with{' '}
        <code>raftctl restore</code>.
      </p>
      {isEncrypted && (
        <Checkbox checked={allowPlain} onChecked={setAllowPlain}>
          Download the encrypted store in plain text
        </Checkbox>
      )}
      {level === 'stale' && (
        <Notice tone="warning" title="There is no leader">
          The backup holds what {cluster.nodeId} has, which may lack the latest writes.
        </Notice>
      )}
      {receivedBytes > 0 && <p class="muted">{formatBytes(receivedBytes)} received</p>}
    </Dialog>
  );
}
