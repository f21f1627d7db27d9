import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { plural } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { TextInput } from '../../ui/fields.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { PagedTable } from '../../ui/table.js';
import { KeyLink } from '../key-link.js';
import { newSearch, presentKeys } from './search.js';
import { useSearch } from './use-search.js';

interface SearchProps {
  readonly prefix: string;
  /** Is part of the route, so that Back returns from a match to the search. Empty: no search. */
  readonly text: string;
}

export function SearchForm({ prefix, text, onRepeat }: SearchProps & { readonly onRepeat: () => void }): VNode {
  const [typed, setTyped] = useState(text);
  useLayoutEffect(() => {
    setTyped(text);
  }, [text]);
  const submit = (event: Event): void => {
    event.preventDefault();
    const search = typed.trim() || typed;
    if (search === text) {
      onRepeat();
    } else {
      location.hash = hrefOf('keys', { prefix, search });
    }
  };
  return (
    <form class="row fill" role="search" onSubmit={submit}>
      <TextInput
        label="Search keys"
        placeholder="Part of a name, here or in subfolders"
        isLabelHidden
        value={typed}
        onValue={setTyped}
      />
      <button>Search</button>
      {text !== '' && <a href={hrefOf('keys', { prefix })}>Clear</a>}
    </form>
  );
}

export function SearchResults({ prefix, text }: SearchProps): VNode {
  const { permissions } = useSession();
  const { poll, search, rest } = useSearch(() => newSearch(presentKeys, permissions.scope(prefix), text));
  const { matches, searched } = search;
  const result = `${plural(matches.length, 'match', 'matches')} in ${rest ? 'the first ' : ''}${plural(searched, 'name')}`;
  return (
    <>
      <ErrorNotice error={poll.error} />
      <Notice tone={rest ? 'warning' : 'neutral'} title={poll.data ? result : 'Searching…'}>
        {!permissions.canList(prefix) && <p>The search covers only what your token can read.</p>}
        {rest}
      </Notice>
      {matches.length > 0 && (
        <div class="card">
          <PagedTable
            label="Matches"
            rows={matches}
            keyOf={({ key }) => key}
            columns={{ Key: ({ key }) => <KeyLink name={key} /> }}
          />
        </div>
      )}
    </>
  );
}
