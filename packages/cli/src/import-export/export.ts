import type { Item, RaftdbClient } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { exactJson } from '../../../client/src/exact-json.js';
import { toBase64 } from '../../../client/src/values/bytes.js';
import { writeAll } from '../output/listing.js';
import { counted } from '../output/output.js';
import { showProgress } from '../output/progress.js';
import { bytesSuffix } from './entry.js';
import { ExpiringKeys, lifetimeOf } from './expiring-keys.js';
import type { Lifetime } from './expiring-keys.js';

/** `raftctl export`. It skips keys with a lease or a TTL, because an import would make them permanent. */
export async function exportKeys({ client, output }: Context<unknown>, prefix = ''): Promise<void> {
  // On a terminal the keys themselves show the progress, and a counter would garble them.
  const progress = process.stdout.isTTY ? null : await showProgress('export', 'keys', null);
  let skipped = 0;
  async function* lines(): AsyncGenerator<string, void> {
    let before = '{';
    for await (const [{ key, value }, lifetime] of classifiedItems(client, prefix)) {
      progress?.add(1);
      if (lifetime === 'expiring') {
        skipped += 1;
      } else if (lifetime === 'unknown') {
        output.note(
          `Skipped ${JSON.stringify(key)}: it changed during the export, so it is unknown whether it was permanent. Use \`raftctl backup\` for an exact copy.`,
        );
        await output.notesDrained();
      } else {
        yield `${before}\n  ${memberOf(key, value)}`;
        before = ',';
      }
    }
    yield before === '{' ? '{}\n' : '\n}\n';
  }
  await writeAll(lines()).finally(() => progress?.stop());
  if (skipped > 0) {
    output.note(`Skipped ${counted(skipped, 'key')} with a lease or TTL.`);
  }
}

function memberOf(key: string, value: unknown): string {
  return value instanceof Uint8Array
    ? `${JSON.stringify(key + bytesSuffix)}: "${toBase64(value)}"`
    : `${JSON.stringify(key)}: ${exactJson.stringify(value)}`;
}

/** All items of one revision. */
export async function* classifiedItems(
  client: RaftdbClient,
  prefix: string,
): AsyncGenerator<readonly [item: Item, lifetime: Lifetime], void> {
  const first = await client.page(prefix, { level: 'consistent' });
  if (first.next === null) {
    yield* first.items.map((item) => [item, lifetimeOf(item)] as const);
    return;
  }
  const expiring = new ExpiringKeys(client, prefix);
  await expiring.scan();
  for await (const item of client.list(prefix, { level: 'consistent' })) {
    yield [item, await expiring.classify(item)];
  }
}
