import type { VNode } from 'preact';
import type { LeaseDetails } from 'raftdb-client';
import { formatCount } from '../lib/format.js';
import { hrefOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Facts, Remaining } from '../ui/figures.js';
import { Loaded } from '../ui/notice.js';
import { PagedTable } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';

/** The ID of a lease, which opens its details. */
export function LeaseButton({ lease }: { readonly lease: string }): VNode {
  return (
    <DialogButton class="link" dialog={(close) => <LeaseDialog lease={lease} onClose={close} />}>
      <code>{lease}</code>
    </DialogButton>
  );
}

function LeaseDialog({ lease, onClose }: Closable & { readonly lease: string }): VNode {
  const { client } = useSession();
  const poll = usePoll(
    (signal) => client.request<LeaseDetails>('GET', `/lease/${lease}?level=stale`, { signal }),
    [lease],
    4000,
  );
  const link = (key: string): VNode => (
    <a href={hrefOf('keys', { key })} onClick={onClose}>
      <UserText text={key} />
    </a>
  );
  return (
    <Dialog title={`Lease ${lease}`} onClose={onClose}>
      <Loaded poll={poll}>
        {(details) => (
          <>
            <Facts facts={{ 'Expires in': <Remaining {...details} />, Keys: formatCount(details.keys.length) }} />
            {details.keys.length > 0 && (
              <div class="card">
                <PagedTable label="Attached keys" rows={details.keys} keyOf={(key) => key} columns={{ Key: link }} />
              </div>
            )}
          </>
        )}
      </Loaded>
    </Dialog>
  );
}
