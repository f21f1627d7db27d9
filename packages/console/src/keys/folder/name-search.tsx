import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { formatCount, plural } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { TextInput } from '../../ui/fields.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { PagedTable } from '../../ui/table.js';
import { UserText } from '../../ui/user-text.js';
import { KeyLink } from '../key-link.js';
import { continueSearch, namesPerStep, newSearch } from './search.js';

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
  const { client, permissions } = useSession();
  const [from, setFrom] = useState(() => newSearch(permissions.scope(prefix), text));
  const { data, error } = usePoll<typeof from>(
    async (signal, done) => done ?? continueSearch(client, from, signal),
    [from],
    null,
  );
  const search = data ?? from;
  const { matches, searched, last, ranges } = search;
  const isPartial = ranges.length > 0 && last !== '';
  const result = `${plural(matches.length, 'match', 'matches')} in ${isPartial ? 'the first ' : ''}${plural(searched, 'name')}`;
  return (
    <>
      <ErrorNotice error={error} />
      <Notice tone={isPartial ? 'warning' : 'neutral'} title={data ? result : 'Searching…'}>
        {!permissions.canList(prefix) && <p>The search covers only what your token can read.</p>}
        {isPartial && (
          <p>
            Names after <UserText text={last} /> have not been searched.{' '}
            <button
              class="link"
              aria-disabled={!data}
              onClick={() => {
                setFrom(search);
              }}
            >
              Search the next {formatCount(namesPerStep)}
            </button>
          </p>
        )}
      </Notice>
      {matches.length > 0 && (
        <div class="card">
          <PagedTable
            label="Matches"
            rows={matches}
            keyOf={(name) => name}
            columns={{ Key: (name) => <KeyLink name={name} /> }}
          />
        </div>
      )}
    </>
  );
}
