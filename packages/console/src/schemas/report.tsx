import type { VNode } from 'preact';
import type { SchemaReport } from 'raftdb-client';
import { KeyLink } from '../keys/key-link.js';
import { plural } from '../lib/format.js';
import { visibleText } from '../lib/visible-text.js';
import { Notice } from '../ui/notice.js';
import { PagedTable } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';

interface ReportProps {
  readonly report: SchemaReport;
  readonly dryRun: boolean;
  readonly onContinue: (after: string) => void;
}

export function Report({ report: { checked, violations, next, warnings }, dryRun, onContinue }: ReportProps): VNode {
  const result = `${plural(violations.length, 'violation')} in ${next === null ? '' : 'the first '}${plural(checked, 'value')}`;
  return (
    <>
      <Notice
        tone={violations.length === 0 && next === null ? 'good' : 'warning'}
        title={`${dryRun ? 'Dry run' : 'Schema attached'}: ${result}`}
      >
        {dryRun ? 'Nothing was changed.' : 'Writes that break it are now refused. Present values stay as they are.'}
        {next !== null && (
          <p>
            {next === '' ? (
              'The present values'
            ) : (
              <>
                Keys after <UserText text={next} />
              </>
            )}{' '}
            have not been checked.{' '}
            <button
              type="button"
              class="link"
              onClick={() => {
                onContinue(next);
              }}
            >
              Check more
            </button>
          </p>
        )}
      </Notice>
      {warnings.length > 0 && (
        <Notice tone="warning" title="Parts of the schema may not work as intended">
          {warnings.map((warning) => (
            <p>{visibleText(warning)}</p>
          ))}
        </Notice>
      )}
      {violations.length > 0 && (
        <div class="card">
          <PagedTable
            label="Violations"
            rows={violations}
            keyOf={({ key }) => key}
            columns={{
              Key: ({ key }) => <KeyLink name={key} />,
              Path: ({ path }) => (path === '' ? <span class="muted">Whole value</span> : <UserText text={path} />),
              Rule: ({ rule }) => <code>{rule}</code>,
              Problem: ({ message }) => visibleText(message),
            }}
          />
        </div>
      )}
    </>
  );
}

/** A report together with its continuation. */
export function joined(report: SchemaReport, more: SchemaReport): SchemaReport {
  return {
    ...report,
    checked: report.checked + more.checked,
    violations: [...report.violations, ...more.violations],
    next: more.next,
  };
}
