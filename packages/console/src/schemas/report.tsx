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

export function Report({
  report: { checked, violations, next, warnings, sideEffects },
  dryRun,
  onContinue,
}: ReportProps): VNode {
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
      <Warnings title="This schema has side effects" warnings={sideEffects} />
      <Warnings
        title="Parts of the schema may not work as intended"
        warnings={warnings.filter((warning) => !sideEffects.includes(warning))}
      />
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

export function Warnings({
  title,
  warnings,
}: {
  readonly title: string;
  readonly warnings: readonly string[];
}): VNode | null {
  return warnings.length === 0 ? null : (
    <Notice tone="warning" title={title}>
      {warnings.map((warning) => (
        <p>{visibleText(warning)}</p>
      ))}
    </Notice>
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
