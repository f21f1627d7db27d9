import type { VNode } from 'preact';
import type { LimitStatus } from '../../../../../src/shared/protocol/usage.js';
import { formatBytes, formatCount, plural } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { Meter } from '../../ui/figures.js';
import { Empty, ErrorNotice, Loaded } from '../../ui/notice.js';
import { PagedTable } from '../../ui/table.js';
import { UserText } from '../../ui/user-text.js';
import type { FolderUsage } from './use-usage.js';

type UsageProps = FolderUsage & { readonly prefix: string };

/** The size of a folder, and the limits that a write to it must meet. Keys can be edited without them, so it shows no errors. */
export function UsageSummary({ prefix, count, report, limits }: UsageProps): VNode {
  const keys = count.data ?? report.data?.keys;
  const covering = limits.data?.filter((limit) => prefix.startsWith(limit.prefix)) ?? [];
  return (
    <>
      {keys !== undefined && (
        <p>
          <strong>{plural(keys, 'key')}</strong>
          {report.data && ` · ${formatBytes(report.data.bytes)}`}
          {report.data?.partial && <span class="muted"> in what your token can read</span>}
        </p>
      )}
      {covering.length > 0 && <LimitTable label="Limits" limits={covering} />}
    </>
  );
}

/** The largest subfolders, and the limits within a folder. */
export function UsageDetails({ prefix, report, limits }: UsageProps): VNode {
  const inner = limits.data?.filter((limit) => limit.prefix.startsWith(prefix) && limit.prefix !== prefix) ?? [];
  return (
    <>
      <div class="card">
        <Loaded poll={report}>
          {(usage) =>
            usage === null || usage.folders.length === 0 ? (
              <Empty icon="keys" title="No subfolders" />
            ) : (
              <>
                <PagedTable
                  label="Largest folders"
                  rows={usage.folders}
                  keyOf={(folder) => folder.prefix}
                  columns={{
                    Folder: (folder) => <UsageLink prefix={folder.prefix} />,
                    Keys: ({ keys }) => formatCount(keys),
                    Size: ({ bytes }) => <Share text={formatBytes(bytes)} part={bytes / usage.bytes} />,
                  }}
                />
                {usage.folderCount > usage.folders.length && (
                  <p class="footnote muted">These are the largest of {plural(usage.folderCount, 'folder')}.</p>
                )}
              </>
            )
          }
        </Loaded>
      </div>
      <ErrorNotice error={limits.error} />
      {inner.length > 0 && <LimitTable label="Limits within the folder" limits={inner} />}
    </>
  );
}

function LimitTable({ label, limits }: { readonly label: string; readonly limits: readonly LimitStatus[] }): VNode {
  const share = (used: number, max: number | null, format: (amount: number) => string): VNode =>
    max === null ? (
      <span class="muted">No limit</span>
    ) : (
      <Share text={`${format(used)} of ${format(max)}`} part={used / max} />
    );
  return (
    <div class="card">
      <PagedTable
        label={label}
        rows={limits}
        keyOf={({ prefix }) => prefix}
        columns={{
          'Limit of': (limit) => (
            <span class="row">
              <UsageLink prefix={limit.prefix} />
              {limit.exceeded && <span class="badge critical">exceeded</span>}
              {!limit.exceeded && limit.keys === limit.maxKeys && <span class="badge warning">full</span>}
            </span>
          ),
          Keys: ({ keys, maxKeys }) => share(keys, maxKeys, formatCount),
          Size: ({ bytes, maxBytes }) => share(bytes, maxBytes, formatBytes),
        }}
      />
    </div>
  );
}

function UsageLink({ prefix }: { readonly prefix: string }): VNode {
  return (
    <a href={hrefOf('keys', { prefix, tab: 'usage' })}>{prefix === '' ? 'All keys' : <UserText text={prefix} />}</a>
  );
}

function Share({ text, part }: { readonly text: string; readonly part: number }): VNode {
  return (
    <span class="share">
      {text}
      <Meter part={part} />
    </span>
  );
}
