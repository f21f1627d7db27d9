import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { plural } from '../../lib/format.js';
import { UserText } from '../../ui/user-text.js';
import { diffRows } from './diff.js';
import type { DiffRow, Line } from './diff.js';

export interface Side {
  readonly title: string;
  /** Empty: there is no value. */
  readonly text: string;
}

const rowsPerStep = 300;

export function DiffView({ before, after }: { readonly before: Side; readonly after: Side }): VNode {
  const [shown, setShown] = useState(rowsPerStep);
  const rows = useMemo(() => diffRows({ before: before.text, after: after.text }), [before.text, after.text]);
  const body = useMemo(
    () => (
      <tbody>
        {rows.slice(0, shown).map((row) => (
          <Row row={row} />
        ))}
      </tbody>
    ),
    [rows, shown],
  );
  return (
    <div class="diff" role="group" aria-label="Differences" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th scope="col">{before.title}</th>
            <th scope="col">{after.title}</th>
          </tr>
        </thead>
        {body}
      </table>
      {rows.length > 0 && !rows.some(({ kind }) => kind === 'changed') && (
        <p class="skipped">{before.text === after.text ? 'The values are identical.' : 'Only whitespace differs.'}</p>
      )}
      {rows.length > shown && (
        <p class="skipped">
          <button
            type="button"
            class="link"
            onClick={() => {
              setShown(shown + rowsPerStep);
            }}
          >
            Show more ({plural(rows.length - shown, 'line')} left)
          </button>
        </p>
      )}
    </div>
  );
}

function Row({ row }: { readonly row: DiffRow }): VNode {
  if (row.kind === 'skipped') {
    return (
      <tr>
        <td class="skipped" colSpan={2}>
          {plural(row.lines, 'unchanged line')}
        </td>
      </tr>
    );
  }
  const isChanged = row.kind === 'changed';
  return (
    <tr>
      <Cell line={row.before} change={isChanged ? 'removed' : ''} />
      <Cell line={row.after} change={isChanged ? 'added' : ''} />
    </tr>
  );
}

function Cell({ line, change }: { readonly line: Line | null; readonly change: 'removed' | 'added' | '' }): VNode {
  if (line === null) {
    return <td class="absent" />;
  }
  const [head, changed, tail] = line;
  return (
    <td class={change}>
      <UserText text={head} />
      {changed !== '' && (
        <mark>
          <UserText text={changed} />
        </mark>
      )}
      <UserText text={tail} />
    </td>
  );
}
