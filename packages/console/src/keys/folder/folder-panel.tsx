import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Deleted } from 'raftdb-client';
import { hrefOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { DialogButton } from '../../ui/dialog.js';
import { Empty } from '../../ui/notice.js';
import { Tabs } from '../../ui/tabs.js';
import { CopyButtons } from '../copy-dialog.js';
import { DeletedKeys } from '../deleted/deleted-keys.js';
import { LimitDialog } from '../usage/limit-dialog.js';
import { UsageDetails, UsageSummary } from '../usage/usage.js';
import { useUsage } from '../usage/use-usage.js';
import type { FolderUsage } from '../usage/use-usage.js';
import { DeleteFolderDialog } from './delete-folder-dialog.js';
import { DeletedNotice } from './deleted-notice.js';
import { FolderTable } from './folder-table.js';
import { SearchForm, SearchResults } from './name-search.js';

interface FolderProps {
  readonly prefix: string;
  readonly query: URLSearchParams;
  readonly onFilter: (prefix: string) => void;
}

export function FolderPanel({ prefix, query, onFilter }: FolderProps): VNode {
  const [deleted, setDeleted] = useState<Deleted | null>(null);
  const usage = useUsage(prefix);
  const onDeleted = (result: Deleted): void => {
    setDeleted(result);
    void usage.count.refresh();
    void usage.report.refresh();
  };
  const tabs = {
    Contents: hrefOf('keys', { prefix }),
    Usage: hrefOf('keys', { prefix, tab: 'usage' }),
    Deleted: hrefOf('keys', { prefix, tab: 'deleted' }),
  };
  const tab = (['Usage', 'Deleted'] as const).find((title) => title.toLowerCase() === query.get('tab')) ?? 'Contents';
  return (
    <>
      {deleted !== null && (
        <DeletedNotice
          key={deleted.revision}
          prefix={prefix}
          result={deleted}
          onRestored={() => {
            setDeleted(null);
          }}
        />
      )}
      <UsageSummary prefix={prefix} {...usage} />
      <Tabs label="Folder" tabs={tabs} current={tab}>
        <Actions prefix={prefix} limits={usage.limits} onFilter={onFilter} onDeleted={onDeleted} />
      </Tabs>
      {tab === 'Contents' && <Contents key={deleted?.revision} prefix={prefix} search={query.get('search') ?? ''} />}
      {tab === 'Usage' && <UsageDetails prefix={prefix} {...usage} />}
      {tab === 'Deleted' && <DeletedKeys key={deleted?.revision} prefix={prefix} text="" />}
    </>
  );
}

interface ActionsProps extends Omit<FolderProps, 'query'>, Pick<FolderUsage, 'limits'> {
  readonly onDeleted: (result: Deleted) => void;
}

function Actions({ prefix, limits, onFilter, onDeleted }: ActionsProps): VNode {
  const { permissions } = useSession();
  // Without its slash, a prefix would also match the names that merely begin alike.
  const isFolder = prefix.endsWith('/');
  const limit = limits.data?.find((each) => each.prefix === prefix);
  return (
    <>
      {prefix !== '' && (
        <button
          class="link"
          onClick={() => {
            onFilter(prefix);
          }}
        >
          Filter by this folder
        </button>
      )}
      {permissions.isAdmin && limits.data && (isFolder || limit) && (
        <DialogButton
          class="link"
          dialog={(close) => <LimitDialog prefix={prefix} present={limit} onWritten={limits.refresh} onClose={close} />}
        >
          Limit
        </DialogButton>
      )}
      {isFolder && permissions.canList(prefix) && <CopyButtons kind="folder" name={prefix} />}
      {isFolder && permissions.canWritePrefix(prefix) && (
        <DialogButton
          class="link danger"
          dialog={(close) => <DeleteFolderDialog prefix={prefix} onDeleted={onDeleted} onClose={close} />}
        >
          Delete folder
        </DialogButton>
      )}
    </>
  );
}

function Contents({ prefix, search }: { readonly prefix: string; readonly search: string }): VNode {
  const { permissions } = useSession();
  const [repeats, setRepeats] = useState(0);
  const repeat = (): void => {
    setRepeats(repeats + 1);
  };
  const contents = permissions.canList(prefix) ? (
    <FolderTable prefix={prefix} />
  ) : (
    <Empty icon="keys" title="The tree shows what your token can read">
      Select a key to see its value and history.
    </Empty>
  );
  return (
    <>
      <SearchForm prefix={prefix} text={search} onRepeat={repeat} />
      {search === '' ? (
        contents
      ) : (
        <div key={`${repeats} ${search}`} class="stack">
          <SearchResults prefix={prefix} text={search} />
          <DeletedKeys prefix={prefix} text={search} />
        </div>
      )}
    </>
  );
}
