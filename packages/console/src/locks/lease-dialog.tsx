import type { VNode } from 'preact';
import { hasCode } from 'raftdb-client';
import type { LeaseDetails, RaftdbClient } from 'raftdb-client';
import { formatCount } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { RowButton } from '../ui/dialog-host.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Facts, Remaining } from '../ui/figures.js';
import { Loaded, Notice } from '../ui/notice.js';
import { LeaseKeys } from './lease-keys.js';

/** The ID of a lease, which opens its details. */
export function LeaseButton({ lease }: { readonly lease: string }): VNode {
  return (
    <RowButton dialog={(close) => <LeaseDialog lease={lease} onClose={close} />}>
      <code>{lease}</code>
    </RowButton>
  );
}

/** Null if the lease has ended. */
export async function readLease(
  client: RaftdbClient,
  lease: string,
  signal: AbortSignal,
): Promise<LeaseDetails | null> {
  try {
    return await client.request<LeaseDetails>('GET', `/lease/${lease}?level=stale`, { signal });
  } catch (error) {
    if (hasCode(error, 'LEASE_NOT_FOUND')) {
      return null;
    }
    throw error;
  }
}

function LeaseDialog({ lease, onClose }: Closable & { readonly lease: string }): VNode {
  const { client } = useSession();
  const poll = usePoll((signal) => readLease(client, lease, signal), [lease], 4000);
  return (
    <Dialog title={`Lease ${lease}`} onClose={onClose}>
      <Loaded poll={poll}>
        {(details) =>
          details === null ? (
            <Notice tone="neutral" title="This lease has ended">
              It has expired, was revoked, or ended with the release of its lock. Its keys were deleted.
            </Notice>
          ) : (
            <>
              <Facts facts={{ 'Expires in': <Remaining {...details} />, Keys: formatCount(details.keys.length) }} />
              {details.keys.length > 0 && <LeaseKeys keys={details.keys} onClose={onClose} />}
            </>
          )
        }
      </Loaded>
    </Dialog>
  );
}
