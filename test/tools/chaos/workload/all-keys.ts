import { jsonOf, send } from './http-request.js';
import { itemsOf } from './reads.js';
import type { Item } from './reads.js';

/** Keys that one page holds. */
const pageKeys = 500;

export interface AllKeysOptions {
  /** As they were then; left out: as they are. */
  readonly revision?: number;
  /** How long a page may take, in milliseconds. */
  readonly pageWithinMs: number;
}

/**
 * All keys of the node at a port, as it holds them itself.
 *
 * @returns Null: the node refuses.
 * @throws NoAnswerError.
 */
export async function allKeys(port: number, { revision, pageWithinMs }: AllKeysOptions): Promise<Item[] | null> {
  const items: Item[] = [];
  const moment = revision === undefined ? '' : `&revision=${revision}`;
  for (let after: string | null = ''; after !== null;) {
    const from: string = after === '' ? '' : `&after=${encodeURIComponent(after)}`;
    const path = `/key?level=stale&limit=${pageKeys}${moment}${from}`;
    const answer = await send(false, { port, method: 'GET', path, timeoutMs: pageWithinMs });
    if (answer.status !== 200) {
      return null;
    }
    const body = jsonOf(answer);
    items.push(...itemsOf(body));
    const next: unknown = typeof body === 'object' && body !== null && 'next' in body ? body.next : null;
    after = typeof next === 'string' ? next : null;
  }
  return items;
}
