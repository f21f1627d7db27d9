import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { plural } from '../../lib/format.js';
import { isSameValue, typeOf } from '../../lib/value.js';
import type { Value } from '../../lib/value.js';
import { Concealable } from '../../schemas/concealable.js';
import { UserText } from '../../ui/user-text.js';
import { comparedBytesMax, diffRows } from './diff.js';
import type { Cell, DiffRow } from './diff.js';

export interface Side {
  readonly title: string;
  readonly value: Value | undefined;
}

interface DiffProps {
  readonly before: Side;
  readonly after: Side;
}

const rowsPerStep = 300;

export function DiffView(sides: DiffProps): VNode {
  return (
    <Concealable>
      <DiffTable {...sides} />
    </Concealable>
  );
}

function DiffTable({ before, after }: DiffProps): VNode {
  const [shown, setShown] = useState(rowsPerStep);
  const rows = useMemo(() => diffRows({ before: before.value, after: after.value }), [before.value, after.value]);
  const remark = useMemo(() => remarkOn(rows, [before.value, after.value]), [rows]);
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
            <Heading {...before} />
            <Heading {...after} />
          </tr>
        </thead>
        {body}
      </table>
      {remark !== null && <p class="skipped">{remark}</p>}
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

/** Says what the rows do not show. */
function remarkOn(rows: readonly DiffRow[], values: readonly (Value | undefined)[]): string | null {
  const [before, after] = values;
  if (before !== undefined && after !== undefined && !rows.some(({ kind }) => kind === 'changed')) {
    if (typeOf(before) !== typeOf(after)) {
      return 'Only the type differs.';
    }
    const spelling = typeOf(before) === 'string' ? 'Only JSON escapes differ.' : 'Only whitespace differs.';
    return isSameValue(before, after) ? 'The values are identical.' : spelling;
  }
  const isCut = values.some((value) => typeof value === 'object' && value.length > comparedBytesMax);
  return isCut ? `At most ${comparedBytesMax} bytes are shown, from the first difference on.` : null;
}

function Heading({ title, value }: Side): VNode {
  return (
    <th scope="col">
      {title}
      {value !== undefined && ` · ${typeof value === 'string' ? typeOf(value) : plural(value.length, 'byte')}`}
    </th>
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
      <Line cell={row.before} change={isChanged ? 'removed' : ''} />
      <Line cell={row.after} change={isChanged ? 'added' : ''} />
    </tr>
  );
}

function Line({ cell, change }: { readonly cell: Cell | null; readonly change: 'removed' | 'added' | '' }): VNode {
  if (cell === null) {
    return <td class="absent" />;
  }
  const [head, changed, tail, ending] = cell;
  return (
    <td class={change}>
      <UserText kind="text" text={head} />
      {changed !== '' && (
        <mark>
          <UserText kind="text" text={changed} />
        </mark>
      )}
      <UserText kind="text" text={tail} />
      {ending !== undefined && <span class="ending">{ending}</span>}
    </td>
  );
}
