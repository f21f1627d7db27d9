import { isDeepStrictEqual } from 'node:util';
import type { RaftdbClient, TokenInfo, TokenList } from '../../../client/src/index.js';

/** The chart owns the bound tokens whose names begin with this. */
const managedPrefix = 'helm:';

export type WantedToken = Pick<TokenInfo, 'name' | 'binding' | 'rules'>;

/** Makes the chart's tokens equal to its values. One that stays keeps its id, so its clients notice nothing. */
export async function syncTokens(
  client: RaftdbClient,
  wanted: readonly WantedToken[],
  log: (line: string) => void,
): Promise<void> {
  const { tokens } = await client.request<TokenList>('GET', '/token?level=consistent');
  const managed = tokens.filter(({ name, binding }) => binding !== undefined && name.startsWith(managedPrefix));
  const kept = wanted.map(({ binding }) => managed.find((token) => isDeepStrictEqual(token.binding, binding)));
  // First, so that an entry which the nodes refuse delays no removal.
  for (const { id, name } of managed.filter((token) => !kept.includes(token))) {
    await client.request('DELETE', `/token/${id}`);
    log(`Revoked ${name}`);
  }
  for (const [index, { name, binding, rules }] of wanted.entries()) {
    const present = kept[index];
    if (present === undefined) {
      const body = { name: `${managedPrefix}${name.replace(/[^!-~]/g, '_')}`.slice(0, 128), binding, rules };
      await client.request('POST', '/token', { body, idempotencyKey: crypto.randomUUID() });
      log(`Created ${body.name}`);
    } else if (!isDeepStrictEqual(present.rules, rules)) {
      await client.request('PATCH', `/token/${present.id}`, { body: { rules } });
      log(`Changed ${present.name}`);
    }
  }
}
