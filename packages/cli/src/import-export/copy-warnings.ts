import { sourcePages } from '../../../client/src/copying/copy-keys.js';
import { destinationOf } from '../../../client/src/copying/copy-request.js';
import type { CopyRequest, Item, RaftdbClient } from '../../../client/src/index.js';
import { isWrongSite } from '../../../client/src/requests/verdict.js';
import { KeySchemas } from '../config/key-schemas.js';
import type { Doubts } from '../confirm.js';
import { counted } from '../output/output.js';
import { lifetimeOf } from './expiring-keys.js';

const expires = 'a permanent key is replaced, and then expires with the TTL or lease of its source.';
const reveals =
  'the source is concealed and the destination is not, so diffs will show its values. First attach a schema with writeOnly by `raftctl schema set`.';

const read = { level: 'consistent' } as const;

/** Finds the side effects of a `cp` or `mv` before it writes. Each kind is reported once, however many keys it affects. */
export async function warnOfSideEffects(client: RaftdbClient, request: CopyRequest, doubts: Doubts): Promise<void> {
  const schemas = await schemasOf(client);
  const affected = new Map<string, { readonly first: string; readonly count: number }>();
  const add = ({ warning, key }: { readonly warning: string; readonly key: string }): void => {
    const { first = key, count = 0 } = affected.get(warning) ?? {};
    affected.set(warning, { first, count: count + 1 });
  };
  for await (const source of sourcesOf(client, request)) {
    const key = destinationOf(source, request);
    const mayExpire = request.overwrite === true && lifetimeOf(source) === 'expiring';
    const replaced = mayExpire ? await client.getItem(key, read) : undefined;
    if (replaced !== undefined && lifetimeOf(replaced) === 'permanent') {
      add({ warning: expires, key });
    }
    if (schemas.conceals(source.key) && !schemas.conceals(key)) {
      add({ warning: reveals, key });
    }
  }
  for (const [warning, { first, count }] of affected) {
    const others = count > 1 ? ` and ${counted(count - 1, 'other key')}` : '';
    doubts.note(`Warning: ${JSON.stringify(first)}${others}: ${warning}`);
  }
}

/** A copy prints no value, so it need not fail where a proxy refuses the list of schemas. */
function schemasOf(client: RaftdbClient): Promise<KeySchemas> {
  return KeySchemas.load(client).catch((error: unknown) => {
    if (!isWrongSite(error)) {
      throw error;
    }
    return new KeySchemas([]);
  });
}

async function* sourcesOf(client: RaftdbClient, request: CopyRequest): AsyncGenerator<Item, void> {
  if (request.prefix !== true) {
    const item = await client.getItem(request.from, read);
    yield* item === undefined ? [] : [item];
    return;
  }
  for await (const items of sourcePages(client, request)) {
    yield* items;
  }
}
