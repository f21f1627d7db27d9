import type { VNode } from 'preact';
import type { View } from '../lib/route.js';
import { usePoll } from '../session/use-poll.js';
import { DialogHost } from '../ui/dialog-host.js';
import { Loaded } from '../ui/notice.js';
import type { dataViewOf } from './data-views.js';

interface DataViewProps {
  readonly view: Exclude<View, 'cluster'>;
  readonly query: URLSearchParams;
  readonly title: string;
}

let loaded: typeof dataViewOf | undefined;

/** The code of these views is loaded on demand, so that the health of a cluster shows quickly on a slow connection. */
export function DataView({ view, query, title }: DataViewProps): VNode {
  const poll = usePoll(load, [], null);
  return loaded ? (
    <DialogHost page={query}>{loaded(view, query)}</DialogHost>
  ) : (
    <>
      <h1>{title}</h1>
      <Loaded poll={poll}>{() => null}</Loaded>
    </>
  );
}

async function load(): Promise<void> {
  try {
    loaded = (await import('./data-views.js')).dataViewOf;
  } catch (cause) {
    throw new Error('This view could not be loaded. Reload the page once the node responds.', { cause });
  }
}
