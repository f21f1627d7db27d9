import type { ServerRequest } from './exchange.js';

/** What a request asks of the store: the request as a whole, or one operation of a batch. */
export interface Operation {
  /** In its batch; null for a single request. */
  readonly position: number | null;
  readonly isRead: boolean;
  readonly isUnderLock: boolean;
  readonly deletedKey: string | null;
  /** Contains the values that it writes. */
  readonly text: string;
}

export function isBatch({ path }: ServerRequest): boolean {
  return path.startsWith('/batch');
}

export function writesKey(request: ServerRequest, key: string): boolean {
  const namesKey = `${decodeURIComponent(request.path)} ${String(request.body)}`.includes(key);
  return namesKey && operationsIn(request).some(({ isRead }) => !isRead);
}

/** Leaves out the operations that `?skip=` names. */
export function operationsIn(request: ServerRequest): Operation[] {
  const { pathname, searchParams } = new URL(request.path, 'http://localhost');
  const text = request.body ?? '';
  if (!isBatch(request)) {
    const deletedKey = request.method === 'DELETE' ? decodeURIComponent(pathname).replace(/^\/key\//, '') : null;
    const isRead = request.method === 'GET';
    return [{ position: null, isRead, isUnderLock: searchParams.has('lock'), deletedKey, text }];
  }
  const skipped = searchParams.get('skip')?.split(',').map(Number) ?? [];
  const { operations } = JSON.parse(text) as { operations: Partial<Record<'op' | 'key' | 'value' | 'lock', string>>[] };
  return operations
    .map(({ op, key = '', value = '', lock }, position) => ({
      position,
      isRead: op === 'get',
      isUnderLock: lock !== undefined,
      deletedKey: op === 'delete' ? key : null,
      text: value,
    }))
    .filter(({ position }) => !skipped.includes(position));
}

/** The status of an operation in a response; null if the attempt that took effect had skipped it. */
export function statusOf({ position }: Operation, response: { status: number; body: string }): number | null {
  if (position === null || response.status !== 200) {
    return response.status;
  }
  return (JSON.parse(response.body) as { results: ({ status: number } | null)[] }).results[position]?.status ?? null;
}
