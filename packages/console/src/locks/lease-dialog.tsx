import type { VNode } from 'preact';
import type { LeaseDetails, RaftdbClient } from 'raftdb-client';
import { formatCount } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Facts, Remaining } from '../ui/figures.js';
import { Loaded } from '../ui/notice.js';
import { LeaseKeys } from './lease-keys.js';

/** The ID of a lease, which opens its details. */
export function LeaseButton({ lease }: { readonly lease: string }): VNode {
  return (
    <DialogButton class="link" dialog={(close) => <LeaseDialog lease={lease} onClose={close} />}>
      <code>{lease}</code>
    </DialogButton>
  );
}

export function readLease(client: RaftdbClient, lease: string, signal: AbortSignal): Promise<LeaseDetails> {
  return client.request('GET', `/lease/${lease}?level=stale`, { signal });
}

function LeaseDialog({ lease, onClose }: Closable & { readonly lease: string }): VNode {
  const { client } = useSession();
  const poll = usePoll((signal) => readLease(client, lease, signal), [lease], 4000);
  return (
    <Dialog title={`Lease ${lease}`} onClose={onClose}>
      <Loaded poll={poll}>
        {(details) => (
          <>
            <Facts facts={{ 'Expires in': <Remaining {...details} />, Keys: formatCount(details.keys.length) }} />
            {details.keys.length > 0 && <LeaseKeys keys={details.keys} onClose={onClose} />}
          </>
        )}
      </Loaded>
    </Dialog>
  );
}
