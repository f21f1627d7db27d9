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

type ClusterDialogProps = Closable & { readonly cluster: Cluster };

export function successorsOf({ members }: Cluster): string[] {
  return members.filter(({ role, healthy }) => role === 'follower' && healthy).map(({ id }) => id);
}

export function TransferDialog({ cluster, onClose }: ClusterDialogProps): VNode {
  const { client } = useSession();
  const [successors] = useState(successorsOf(cluster));
  const [id, setId] = useState(successors[0] ?? '');
  const run = async (): Promise<void> => {
    await client.request('POST', '/cluster/leader', { body: { id } });
    onClose();
  };
  return (
    <Dialog title="Transfer leadership" submit={{ label: 'Transfer', run }} onClose={onClose}>
      <p>Writes wait during the transfer, and none is lost.</p>
      <Select label="New leader" value={id} options={successors.map((each) => [each, each])} onValue={setId} />
    </Dialog>
  );
}

export function BackupDialog({ cluster, onClose }: ClusterDialogProps): VNode {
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
