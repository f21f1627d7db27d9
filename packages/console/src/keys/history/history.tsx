import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount, formatTime } from '../../lib/format.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { DialogButton } from '../../ui/dialog.js';
import { Icon } from '../../ui/icon.js';
import { Empty, Loaded } from '../../ui/notice.js';
import { Pager, usePages } from '../../ui/table.js';
import { DownloadButton } from '../files/download-button.js';
import { ReplaceDialog } from '../replace-dialog.js';
import { isEditable } from '../stored-key.js';
import type { KeyProps } from '../stored-key.js';
import { DiffView } from './diff-view.js';
import type { Side } from './diff-view.js';
import { hasVersion, readVersions } from './versions.js';
import type { Version, Versions } from './versions.js';

/** The list holds still while it is read: newer changes are offered, not inserted. Changes that the store has lost go at once. */
export function History({ name, stored, onWritten }: KeyProps): VNode {
  const { client } = useSession();
  const pages = usePages<number>();
  const [reloads, setReloads] = useState(0);
  const load = async (signal: AbortSignal, shown: Versions | undefined): Promise<Versions> => {
    const oldest = shown?.older ?? shown?.versions.at(-1);
    if (shown && oldest && (await hasVersion(client, name, { revision: oldest.revision, level: 'stale', signal }))) {
      return shown;
    }
    const page = await readVersions(client, name, { before: pages.cursor, signal });
    // The panel must decide whether to conceal a newer value before it is shown here.
    const newest = page.versions[0]?.revision ?? 0;
    if (newest > (stored?.modRevision ?? 0)) {
      await onWritten(newest);
    }
    return page;
  };
  const poll = usePoll(load, [pages.cursor, reloads], 1000, { isCostly: true });
  const showLatest = async (revision?: number): Promise<void> => {
    await onWritten(revision);
    pages.setTrail([]);
    setReloads((count) => count + 1);
  };
  const last = poll.data?.versions.at(-1);
  return (
    <>
      <Loaded poll={poll}>
        {(page) => (
          <>
            {pages.cursor === undefined && isBehind(page, stored) && (
              <button onClick={() => void showLatest()}>Show newer changes</button>
            )}
            <Changes page={page} name={name} stored={stored} onWritten={showLatest} />
          </>
        )}
      </Loaded>
      <Pager pages={pages} next={last && poll.data?.older ? last.revision : null} />
    </>
  );
}

function isBehind({ versions: [newest] }: Versions, stored: KeyProps['stored']): boolean {
  return stored === null ? newest?.type === 'put' : stored.modRevision > (newest?.revision ?? 0);
}

function Changes({ page: { versions, older }, ...key }: KeyProps & { readonly page: Versions }): VNode {
  if (versions.length === 0) {
    return (
      <Empty icon="leases" title="No changes are retained">
        The key was never written, or its history has been compacted or erased.
      </Empty>
    );
  }
  return (
    <>
      <ol class="history" aria-label="Changes">
        {versions.map((version, index) => (
          <Change
            key={version.revision}
            {...key}
            version={version}
            previous={versions[index + 1] ?? older}
            isFirst={index === 0}
          />
        ))}
      </ol>
      {older === undefined && versions.at(-1)?.version !== 1 && (
        <p class="muted">Earlier changes have been compacted or erased.</p>
      )}
    </>
  );
}

type VersionProps = KeyProps & { readonly version: Version };

function Change({
  previous,
  isFirst,
  ...props
}: VersionProps & { readonly previous: Version | undefined; readonly isFirst: boolean }): VNode {
  const { stored, version } = props;
  const [isOpen, setOpen] = useState(isFirst);
  const isCurrent = version.revision === stored?.modRevision;
  const origin = { title: version.version === 1 ? 'Did not exist' : 'Compacted or erased', value: undefined };
  return (
    <li>
      <div class="row">
        <button
          class="link"
          aria-expanded={isOpen}
          onClick={() => {
            setOpen(!isOpen);
          }}
        >
          <Icon name={isOpen ? 'down' : 'right'} />
          Revision {formatCount(version.revision)}
        </button>
        <Authorship version={version} />
        {isCurrent && <span class="badge good">current</span>}
        <Actions {...props} isCurrent={isCurrent} />
      </div>
      {isOpen && <DiffView before={previous ? sideOf(previous) : origin} after={sideOf(version)} />}
    </li>
  );
}

const deletions = { deleted: 'Deleted', expired: 'Expired', revoked: 'Lease revoked' } as const;

function Authorship({
  version: { type, reason = 'deleted', version, token, time },
}: {
  readonly version: Version;
}): VNode {
  const write = version === 1 ? 'Created' : 'Updated';
  return (
    <span class="grow">
      {type === 'put' ? write : deletions[reason]}
      {token !== null && (
        <>
          {' '}
          by <strong>{token}</strong>
        </>
      )}
      {time !== null && (
        <time class="muted" dateTime={time}>
          {' '}
          · {formatTime(time)}
        </time>
      )}
    </span>
  );
}

function sideOf({ type, revision, value }: Version): Side {
  return { title: type === 'put' ? `Revision ${formatCount(revision)}` : 'Deleted', value };
}

function Actions({ version, isCurrent, ...key }: VersionProps & { readonly isCurrent: boolean }): VNode | null {
  const { permissions } = useSession();
  const { revision, value } = version;
  if (value === undefined) {
    return null;
  }
  const rollBack = (close: () => void): VNode => (
    <ReplaceDialog
      {...key}
      title={`Roll back to revision ${formatCount(revision)}`}
      label="Roll back"
      replacement={{ ...sideOf(version), value }}
      revision={revision}
      onClose={close}
    >
      <p>This writes the earlier value as a new revision.</p>
    </ReplaceDialog>
  );
  return (
    <>
      {!isCurrent && isEditable(permissions, key.name, key.stored) && (
        <DialogButton class="link" dialog={rollBack}>
          Roll back<span class="visually-hidden"> to revision {revision}</span>
        </DialogButton>
      )}
      <DownloadButton name={key.name} value={value}>
        <span class="visually-hidden"> revision {revision}</span>
      </DownloadButton>
    </>
  );
}
