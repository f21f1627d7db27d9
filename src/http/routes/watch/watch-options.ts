import { heartbeatParameter } from '../../../shared/protocol/failover.js';
import type { Subscription } from '../../../services/watch/hub/subscription.js';
import type { WatchRequest } from '../../../services/watch/watch-begin.js';
import { Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { checkedLockName } from '../shared/fence.js';
import { checkedKey, checkedPrefix, freshnessOf } from '../shared/read-options.js';
import { eventFormat } from './event-writer.js';
import type { EventForm } from './event-writer.js';
import { holderSubscription } from './holder-events.js';

/** Most keys and prefixes of one watch. */
export const WATCHED_PARTS_MAX = 1000;

const REVISION = /^\d{1,16}$/;

/** How a client wants to follow the changes. */
export interface WatchOptions extends WatchRequest {
  readonly form: EventForm;
  readonly hasHeartbeats: boolean;
  /** Milliseconds that one answer waits for a change; null: the answer is a stream. */
  readonly waitMs: number | null;
}

/** @throws Problem INVALID_PARAMETER, INVALID_KEY. */
export function watchOptions({ query, headers }: ApiRequest): WatchOptions {
  const lock = lockOf(query);
  const waitMs = query.waitMs();
  const accept = headers.accept?.toLowerCase() ?? '';
  // Server-sent events are the default: only a client that asks for lines gets those.
  const form = waitMs !== null || accept.includes('application/x-ndjson') ? 'lines' : 'sse';
  const given = lastEventId(headers['last-event-id']) ?? query.revision('since');
  // A stream of holders begins with the present one, whatever its reader knows.
  const cursor = lock !== null && waitMs === null ? null : given;
  const initialRevision = initialRevisionOf(query);
  return {
    subscription: lock === null ? keySubscription(query, form) : holderSubscription(lock, form),
    lock,
    cursor: cursor ?? initialRevision,
    isInitial: cursor === null && query.flag('initial'),
    waitMs,
    form,
    hasHeartbeats: accept.replace(/[\s"]/g, '').includes(`;${heartbeatParameter}`),
    freshness: watchFreshness(query),
    // An `EventSource` gives up for good at any status but 200.
    isGoneAnEvent: form === 'sse' && accept.includes('text/event-stream'),
  };
}

/** @throws Problem INVALID_PARAMETER. */
function initialRevisionOf(query: ApiRequest['query']): number | null {
  const revision = query.revision('revision');
  if (revision !== null && !query.flag('initial')) {
    throw invalid('revision selects the keys that initial=true sends. To begin after a revision, use since.');
  }
  return revision;
}

/** Like `since`, a `revision` that the store has not reached is refused instead of awaited. */
function watchFreshness(query: ApiRequest['query']): WatchRequest['freshness'] {
  return { ...freshnessOf(query), minRevision: query.revision('min-revision') ?? 0 };
}

function keySubscription(query: ApiRequest['query'], form: EventForm): Subscription {
  const keys = query.all('key').map(checkedKey);
  const prefixes = query.all('prefix').map(checkedPrefix);
  if (keys.length + prefixes.length > WATCHED_PARTS_MAX) {
    throw invalid(`A watch can have at most ${WATCHED_PARTS_MAX} keys and prefixes. Watch a common prefix.`);
  }
  const [hasPrevious, keysOnly] = [query.flag('previous'), query.flag('keysOnly')];
  if (hasPrevious && keysOnly) {
    throw invalid('Specify either previous or keysOnly, not both.');
  }
  return {
    keys,
    prefixes: keys.length + prefixes.length === 0 ? [''] : prefixes,
    hasPrevious,
    keysOnly,
    format: eventFormat(form),
  };
}

/** @throws Problem INVALID_PARAMETER if the watch asks for keys too; INVALID_KEY. */
function lockOf(query: ApiRequest['query']): string | null {
  const lock = query.text('lock');
  if (lock === null) {
    return null;
  }
  const isForKeys = query.all('key').length + query.all('prefix').length > 0;
  if (isForKeys || ['initial', 'previous', 'keysOnly'].some((name) => query.has(name))) {
    throw invalid('A watch follows the holder of a lock, or keys. Open one for each.');
  }
  return checkedLockName(lock);
}

/** What a browser sends when it connects again. An empty one says that it had no event with an id. */
function lastEventId(header: string | string[] | undefined): number | null {
  if (header === undefined || header === '') {
    return null;
  }
  if (typeof header !== 'string' || !REVISION.test(header) || !Number.isSafeInteger(Number(header))) {
    throw invalid(
      'Last-Event-ID must be the id of an event from this cluster. Omit it to start at the current revision.',
    );
  }
  return Number(header);
}

function invalid(detail: string): Problem {
  return new Problem('INVALID_PARAMETER', detail);
}
