import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { hrefOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { Icon } from '../../ui/icon.js';
import { Loaded } from '../../ui/notice.js';
import { UserText } from '../../ui/user-text.js';
import { drafts } from '../editor/drafts.js';
import type { Entry } from './folder.js';
import { TreeModel } from './tree-model.js';
import type { Row } from './tree-model.js';
import { treeSource } from './tree-source.js';

export type Selection = Pick<Entry, 'kind' | 'name'>;

export function KeyTree({ filter, selection }: { readonly filter: string; readonly selection: Selection }): VNode {
  const { connection, permissions } = useSession();
  const model = useMemo(() => {
    const scope = permissions.scope(filter);
    return new TreeModel(treeSource(connection, scope), scope, filter);
  }, [connection, permissions, filter]);
  const poll = usePoll((signal) => model.refresh(performance.now(), signal), [model], 1000);
  useLayoutEffect(() => {
    model.reveal(selection.name);
  }, [model, selection.name]);
  useLayoutEffect(() => void poll.refresh(), [selection.name]);

  const toggle = ({ name, isOpen }: Row): void => {
    model[isOpen ? 'collapse' : 'expand'](name);
    void poll.refresh();
  };
  const activate = async (row: Row): Promise<void> => {
    if (row.kind === 'previous' || row.kind === 'next') {
      model.turnPage(row.name, row.kind);
      await poll.refresh();
    } else if (row.kind === 'folder' && idOf(row) === idOf(selection)) {
      toggle(row);
    } else {
      location.hash = hrefOf('keys', row.kind === 'key' ? { key: row.name } : { prefix: row.name });
    }
  };
  return (
    <Loaded poll={poll}>
      {(rows) =>
        rows.length === 0 ? (
          <p class="empty">{filter === '' ? 'No keys yet' : 'No keys with this prefix'}</p>
        ) : (
          <Rows rows={rows} selectedId={idOf(selection)} onToggle={toggle} onActivate={activate} />
        )
      }
    </Loaded>
  );
}

function idOf({ kind, name }: Pick<Row, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}

interface RowsProps {
  readonly rows: readonly Row[];
  readonly selectedId: string;
  readonly onToggle: (row: Row) => void;
  readonly onActivate: (row: Row) => Promise<void>;
}

/** A tree view as in the ARIA practices: one tab stop, and arrow keys within it. */
function Rows({ rows, selectedId, onToggle, onActivate }: RowsProps): VNode {
  const list = useRef<HTMLUListElement>(null);
  const [focusedId, setFocusedId] = useState(selectedId);
  const tabStop = Math.max(
    0,
    rows.findIndex((row) => idOf(row) === focusedId),
  );
  const focus = (index: number): void => (list.current?.children[index] as HTMLElement | undefined)?.focus();
  const hasSelection = rows.some((row) => idOf(row) === selectedId);
  useLayoutEffect(() => {
    list.current?.querySelector('[aria-selected=true]')?.scrollIntoView({ block: 'nearest' });
  }, [selectedId, hasSelection]);
  const activate = async (row: Row, index: number): Promise<void> => {
    await onActivate(row);
    if (row.kind === 'previous' || row.kind === 'next') {
      requestAnimationFrame(() => {
        focus(parentOf(rows, index) + 1);
      });
    }
  };
  const onKey = (event: KeyboardEvent, row: Row, index: number): void => {
    const target = targetOf(event.key, rows, index);
    if (event.altKey || event.metaKey || target === undefined) {
      return;
    }
    event.preventDefault();
    if (target === 'activate') {
      void activate(row, index);
    } else if (target === 'toggle') {
      onToggle(row);
    } else {
      focus(target);
    }
  };
  return (
    <ul ref={list} class="tree" role="tree" aria-label="Keys">
      {rows.map((row, index) => (
        <li
          key={idOf(row)}
          role="treeitem"
          class={`${row.kind} ${row.mark ?? ''}`}
          style={{ '--level': row.level }}
          aria-level={row.level}
          aria-expanded={row.isOpen}
          aria-selected={idOf(row) === selectedId}
          tabIndex={index === tabStop ? 0 : -1}
          onFocus={() => {
            setFocusedId(idOf(row));
          }}
          onClick={() => void activate(row, index)}
          onKeyDown={(event) => {
            onKey(event, row, index);
          }}
        >
          <RowContent row={row} onToggle={onToggle} />
        </li>
      ))}
    </ul>
  );
}

/** What a key does on a row: an action, or the index of the row to focus. */
function targetOf(key: string, rows: readonly Row[], index: number): number | 'toggle' | 'activate' | undefined {
  const isOpen = rows[index]?.isOpen;
  const targets: Record<string, number | 'toggle' | 'activate'> = {
    ArrowDown: index + 1,
    ArrowUp: index - 1,
    ArrowRight: isOpen === false ? 'toggle' : index + Number(isOpen === true),
    ArrowLeft: isOpen ? 'toggle' : parentOf(rows, index),
    Home: 0,
    End: rows.length - 1,
    Enter: 'activate',
    ' ': 'activate',
  };
  return targets[key];
}

/** -1 at the top level. */
function parentOf(rows: readonly Row[], index: number): number {
  return rows.slice(0, index).findLastIndex(({ level }) => level < (rows[index]?.level ?? 0));
}

const icons = { folder: 'keys', key: 'value', previous: 'up', next: 'down' } as const;
const markTones = { new: 'good', changed: 'warning', deleted: 'critical' } as const;

function RowContent({ row, onToggle }: Pick<RowsProps, 'onToggle'> & { readonly row: Row }): VNode {
  const { kind, name, label, isOpen, expires, mark } = row;
  const isUnsaved = kind === 'key' && drafts.has(name);
  // Most rows stay the same from one refresh to the next.
  return useMemo(() => {
    const toggle = (event: Event): void => {
      event.stopPropagation();
      onToggle(row);
    };
    return (
      <>
        {kind === 'folder' ? (
          <span class="twisty" onClick={toggle}>
            <Icon name={isOpen ? 'down' : 'right'} />
          </span>
        ) : (
          <span class="twisty" />
        )}
        <Icon name={icons[kind]} />
        <UserText text={label} />
        {expires && (
          <span class="row" role="img" title="Expires">
            <Icon name="leases" />
          </span>
        )}
        {isUnsaved && <span class="badge accent">unsaved</span>}
        {mark && <span class={`badge ${markTones[mark]}`}>{mark}</span>}
      </>
    );
  }, [label, isOpen, expires, mark, isUnsaved]);
}
