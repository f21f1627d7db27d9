import type { VNode } from 'preact';
import { visibleText } from '../lib/visible-text.js';
import { useSession } from '../session/session.js';
import { useRemembered } from '../session/use-remembered.js';
import { Select, TextInput } from './fields.js';
import type { IconName } from './icon.js';
import { Empty } from './notice.js';

interface PrefixViewProps {
  readonly title: string;
  readonly icon: IconName;
  readonly initialFilter?: string;
  /** Renders the list for a prefix that the token may read. */
  readonly children: (prefix: string) => VNode;
}

/** A list with a filter by prefix. If the token may read only parts of that prefix, the user chooses among them. */
export function PrefixView({ title, icon, initialFilter = '', children }: PrefixViewProps): VNode {
  const [filter, setFilter] = useRemembered(`${title} filter`, initialFilter);
  const [chosen, setChosen] = useRemembered(`${title} scope`);
  const { prefixes } = useSession().permissions.scope(filter);
  const prefix = prefixes.includes(chosen) ? chosen : prefixes[0];
  return (
    <>
      <div class="row bottom">
        <h1 class="grow">{title}</h1>
        {prefixes.length > 1 && (
          <Select
            label="Within"
            value={prefix ?? ''}
            options={prefixes.map((each) => [each, visibleText(each, 'name')])}
            onValue={setChosen}
          />
        )}
        <TextInput
          label="Filter by prefix"
          placeholder="Filter by prefix"
          isLabelHidden
          value={filter}
          onValue={setFilter}
        />
      </div>
      <section class="card">
        {prefix === undefined ? (
          <Empty icon={icon} title={`No ${title.toLowerCase()} to show`}>
            Your token cannot list this prefix.
          </Empty>
        ) : (
          children(prefix)
        )}
      </section>
    </>
  );
}
