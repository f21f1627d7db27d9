import { hasCode } from 'raftdb-client';
import type { Item, Page, RaftdbClient } from 'raftdb-client';
import type { Deletion } from '../../../../../src/shared/protocol/answers.js';
import { transactionOperationsMax } from '../../../../../src/shared/rules/limits.js';
import { compareNames } from '../names.js';

type PastReader = Pick<RaftdbClient, 'getItem' | 'page'>;

interface ReadOptions {
  /** The keys have this prefix, which the token may list. */
  readonly prefix: string;
  readonly signal: AbortSignal;
}

/**
 * The values that keys had before their deletion, in parts. It leaves out those that the history has lost.
 *
 * @param deletions - In the order of the store.
 */
export async function* lastValues(
  client: PastReader,
  deletions: readonly Deletion[],
  options: ReadOptions,
): AsyncGenerator<readonly Item[], void> {
  const single: Deletion[][] = [];
  for (const [revision, group] of Map.groupBy(deletions, (deletion) => deletion.revision)) {
    // So many keys of one revision are those of a folder or a bulk deletion, and lie close together.
    const isDense = group.length >= transactionOperationsMax;
    const listed = isDense ? await listAt(client, group, revision - 1, options).catch(nullIfGone) : null;
    if (listed === null) {
      single.push(group);
    } else {
      yield listed;
    }
  }
  const rest = single.flat();
  while (rest.length > 0) {
    const reads = rest
      .splice(0, transactionOperationsMax)
      .map(({ key, revision }) =>
        client.getItem(key, { revision: revision - 1, signal: options.signal }).catch(nullIfGone),
      );
    yield (await Promise.all(reads)).flatMap((item) => item ?? []);
  }
}

async function listAt(
  client: PastReader,
  group: readonly Deletion[],
  revision: number,
  { prefix, signal }: ReadOptions,
): Promise<Item[]> {
  const wanted = new Set(group.map(({ key }) => key));
  const [first = '', last = ''] = [group[0]?.key, group.at(-1)?.key];
  const found: Item[] = [];
  // Without its last character, a name sorts just before itself.
  let after: string | null = Array.from(first).slice(0, -1).join('');
  while (after !== null && compareNames(after, last) < 0) {
    const page: Page = await client.page(prefix, { revision, after: after || undefined, signal });
    found.push(...page.items.filter(({ key }) => wanted.has(key)));
    after = page.next;
  }
  return found;
}

/** A listing also fails if one of its other keys was erased. */
function nullIfGone(error: unknown): null {
  if (!hasCode(error, 'REVISION_GONE')) {
    throw error;
  }
  return null;
}
