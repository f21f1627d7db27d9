import type { Item, Page } from '../../../src/shared/protocol/answers.js';
import type { Api } from './api.js';

/** Every read names its level, because the default differs between releases. */
export const consistent = { level: 'consistent' } as const;
export const CONSISTENT = '--level=consistent';

export async function read(api: Api, key: string, query = 'level=consistent'): Promise<unknown> {
  return (await api.json<Record<string, unknown>>('GET', `/key/${key}?${query}`))[key];
}

/** Reads all pages, each of the largest size. */
export async function list(api: Api, prefix: string, query = 'level=consistent'): Promise<Item[]> {
  const items: Item[] = [];
  for (let after: string | null = ''; after !== null;) {
    const page: Page = await api.json('GET', `/key?prefix=${prefix}&limit=10000&${query}${after && `&after=${after}`}`);
    items.push(...page.items);
    after = page.next;
  }
  return items;
}

/** The number of items, and the value of the last. */
export async function tally(items: AsyncIterable<{ readonly value?: unknown }>): Promise<[number, unknown]> {
  const result: [number, unknown] = [0, undefined];
  for await (const { value } of items) {
    result[0] += 1;
    result[1] = value;
  }
  return result;
}

/** As {@link tally}, for {@link list}. */
export async function tallyList(...args: Parameters<typeof list>): Promise<[number, unknown]> {
  const items = await list(...args);
  return [items.length, items.at(-1)?.value];
}
