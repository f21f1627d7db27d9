import { deepStrictEqual, strictEqual } from 'node:assert/strict';
import type { RaftdbClient } from '../../packages/client/src/index.js';

const PATIENCE_MS = 30_000;
const prefix = 'bytes/';
const contents = Uint8Array.of(0xff, 0, 1);
const base64 = Buffer.from(contents).toString('base64');

/** Before their feature level, every node refuses bytes and writes nothing. */
export async function checkBytesRefused(urls: readonly string[]): Promise<void> {
  for (const url of urls) {
    const { code } = (await (await putBytes(url, 'refused')).json()) as { readonly code?: string };
    strictEqual(code, 'UPGRADE_PENDING');
  }
}

/** At that level, a client that knows no bytes lists and watches them as strings in base64. */
export async function checkBytesReadable(urls: readonly string[], OldClient: typeof RaftdbClient): Promise<void> {
  const client = new OldClient(urls.join());
  try {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const { revision: since } = await client.put(`${prefix}text`, 'text');
    for (const [place, url] of urls.entries()) {
      strictEqual((await putBytes(url, `node${place}`)).status, 200);
    }
    const expected = urls.map(() => base64);
    const { items } = await client.page(prefix, { level: 'consistent' });
    deepStrictEqual(
      items.map(({ value }) => value),
      [...expected, 'text'],
    );
    const watched: unknown[] = [];
    for await (const event of client.watch({ prefixes: [prefix], since, signal })) {
      watched.push(...('changes' in event ? event.changes : []).map((change) => 'value' in change && change.value));
      if (watched.length === expected.length) {
        break;
      }
    }
    deepStrictEqual(watched, expected);
  } finally {
    await client.close();
  }
}

function putBytes(url: string, name: string): Promise<Response> {
  return fetch(`${url}/key/${prefix}${name}?raw=true`, { method: 'PUT', body: contents });
}
