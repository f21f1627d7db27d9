import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

export const rowsPerPage = 50;

interface TableProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  /** The cells by their headings. */
  readonly columns: Readonly<Record<string, (row: Row) => ComponentChildren>>;
}

/** On a phone each row becomes a block, with `data-label` in place of the headings. */
export function Table<Row>({ label, rows, keyOf, columns }: TableProps<Row>): VNode {
  const cells = Object.entries(columns);
  return (
    <table class="records" aria-label={label}>
      <thead>
        <tr>
          {cells.map(([heading]) => (
            <th scope="col">{heading}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={keyOf(row)}>
            {cells.map(([heading, cell]) => (
              <td data-label={heading}>
                <div>{cell(row)}</div>
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export interface Pages<Cursor> {
  /** Where the current page begins; undefined on the first. */
  readonly cursor: Cursor | undefined;
  /** The cursors that led here. */
  readonly trail: readonly Cursor[];
  readonly setTrail: (trail: readonly Cursor[]) => void;
}

export function usePages<Cursor>(): Pages<Cursor> {
  const [trail, setTrail] = useState<readonly Cursor[]>([]);
  return { cursor: trail.at(-1), trail, setTrail };
}

/** The buttons are never `disabled`, which would drop the keyboard focus while a page loads. */
export function Pager<Cursor>({
  pages: { trail, setTrail },
  next,
}: {
  readonly pages: Omit<Pages<Cursor>, 'cursor'>;
  readonly next: Cursor | null;
}): VNode | null {
  if (trail.length === 0 && next === null) {
    return null;
  }
  return (
    <div class="row end pager">
      <span class="muted">Page {trail.length + 1}</span>
      <button
        type="button"
        aria-disabled={trail.length === 0}
        onClick={() => {
          setTrail(trail.slice(0, -1));
        }}
      >
        Previous
      </button>
      <button
        type="button"
        aria-disabled={next === null}
        onClick={() => {
          setTrail(next === null ? trail : [...trail, next]);
        }}
      >
        Next
      </button>
    </div>
  );
}

/** For lists that the API returns whole. */
export function PagedTable<Row>(table: TableProps<Row>): VNode {
  const { trail: asked, setTrail } = usePages<number>();
  // The list may have shrunk.
  const trail = asked.filter((first) => first < table.rows.length);
  const from = trail.at(-1) ?? 0;
  const until = from + rowsPerPage;
  return (
    <>
      <Table {...table} rows={table.rows.slice(from, until)} />
      <Pager pages={{ trail, setTrail }} next={until < table.rows.length ? until : null} />
    </>
  );
}
