import { oncePrefix } from '../workload/writes.js';

/** How a reader follows the changes. */
export interface Manner {
  readonly keys: readonly string[];
  readonly prefixes: readonly string[];
  /**
   * How the changes come: to an `EventSource`, which names its place in a header; as server-sent events or lines to a
   * program; or one answer at a time.
   */
  readonly form: 'eventSource' | 'events' | 'lines' | 'answers';
  /** How long one answer waits for a change, in milliseconds. */
  readonly waitMs?: number;
  /** Whether it begins with the present keys. Otherwise it begins now, and reads the keys as they were then. */
  readonly isInitial: boolean;
  readonly hasPrevious: boolean;
}

/** Written last, and followed by every reader: whoever gets it has come to the end. */
export const lastKey = 'last';

/** The readers of a run. */
export const manners: readonly Manner[] = [
  { keys: [], prefixes: [''], form: 'events', isInitial: false, hasPrevious: true },
  { keys: [], prefixes: [], form: 'lines', isInitial: true, hasPrevious: true },
  { keys: [], prefixes: [''], form: 'answers', waitMs: 10_000, isInitial: true, hasPrevious: true },
  { keys: [], prefixes: [''], form: 'answers', waitMs: 20, isInitial: true, hasPrevious: true },
  { keys: [lastKey], prefixes: ['w/'], form: 'eventSource', isInitial: true, hasPrevious: false },
  { keys: [lastKey], prefixes: [oncePrefix, 'nobody/'], form: 'lines', isInitial: false, hasPrevious: false },
  {
    keys: [lastKey, 'w/0/0', 'w/1/0'],
    prefixes: [],
    form: 'eventSource',
    isInitial: false,
    hasPrevious: true,
  },
  { keys: [lastKey], prefixes: ['nobody/'], form: 'eventSource', isInitial: false, hasPrevious: false },
];

/** Whether a reader asked for the key. */
export function isWanted({ keys, prefixes }: Manner, key: string): boolean {
  return keys.length + prefixes.length === 0 || keys.includes(key) || prefixes.some((prefix) => key.startsWith(prefix));
}

/** The request that goes on after `cursor`; null: that begins. */
export function requestOf(
  manner: Manner,
  cursor: number | null,
): { readonly path: string; readonly headers: Readonly<Record<string, string>> } {
  const { keys, prefixes, form, waitMs, isInitial, hasPrevious } = manner;
  const parameters: [string, string][] = [
    ...keys.map((key): [string, string] => ['key', key]),
    ...prefixes.map((prefix): [string, string] => ['prefix', prefix]),
    ['timeout', '1500ms'],
    ['previous', String(hasPrevious)],
    // A place wins over it.
    ['initial', String(isInitial)],
    ...(waitMs === undefined ? [] : [['wait', `${waitMs}ms`] as [string, string]]),
    ...(cursor === null || form === 'eventSource' ? [] : [['since', String(cursor)] as [string, string]]),
  ];
  const headers = {
    ...(form === 'eventSource' ? { accept: 'text/event-stream' } : {}),
    ...(form === 'lines' ? { accept: 'application/x-ndjson' } : {}),
    ...(form === 'eventSource' && cursor !== null ? { 'last-event-id': String(cursor) } : {}),
  };
  return { path: `/watch?${new URLSearchParams(parameters).toString()}`, headers };
}
