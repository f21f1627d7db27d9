import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount } from '../../lib/format.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import type { Poll } from '../../session/use-poll.js';
import { UserText } from '../../ui/user-text.js';
import { continueSearch, namesPerStep } from './search.js';
import type { Search } from './search.js';

export interface RunningSearch<Entry extends { readonly key: string }> {
  readonly poll: Poll<Search<Entry>>;
  /** What has been found so far, also while the next step runs. */
  readonly search: Search<Entry>;
  /** Offers the next step; null if no name is left. */
  readonly rest: ComponentChildren;
}

/** A small search follows the store. A large one runs once, and in steps that the user asks for. */
export function useSearch<Entry extends { readonly key: string }>(start: () => Search<Entry>): RunningSearch<Entry> {
  const { client } = useSession();
  const [from, setFrom] = useState(start);
  const poll = usePoll<Search<Entry>>(
    async (signal, done) => (done?.isLarge ? done : continueSearch(client, from, signal)),
    [from],
    4000,
  );
  const search = poll.data ?? from;
  const rest = (): VNode => (
    <p>
      Names after <UserText text={search.last} /> have not been searched.{' '}
      <button
        class="link"
        aria-disabled={!poll.data}
        onClick={() => {
          setFrom(search);
        }}
      >
        Search the next {formatCount(namesPerStep)}
      </button>
    </p>
  );
  return { poll, search, rest: search.ranges.length > 0 && search.last !== '' ? rest() : null };
}
